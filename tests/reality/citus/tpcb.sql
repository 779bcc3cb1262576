-- The transaction of pgbench (TPC-B), which commits in two phases under this plan.
-- protocol prepared
-- plan branches=bid tellers=tid accounts=aid history=aid
CREATE TABLE branches (bid int PRIMARY KEY, balance int, filler char(88));
CREATE TABLE tellers (tid int PRIMARY KEY, balance int, filler char(84));
CREATE TABLE accounts (aid int PRIMARY KEY, balance int, filler char(84));
CREATE TABLE history (tid int, bid int, aid int NOT NULL REFERENCES accounts, delta int, mtime timestamp);
INSERT INTO branches SELECT i, 0, '' FROM generate_series(1, 100) i;
INSERT INTO tellers SELECT i, 0, '' FROM generate_series(1, 1000) i;
INSERT INTO accounts SELECT i, 0, '' FROM generate_series(1, 100000) i;
-- each call
\set a random(1, 100000)
\set b random(1, 100)
\set t random(1, 1000)
\set d random(-5000, 5000)
-- call transfer 1
BEGIN;
UPDATE accounts SET balance = balance + :d WHERE aid = :a;
SELECT balance FROM accounts WHERE aid = :a;
UPDATE tellers SET balance = balance + :d WHERE tid = :t;
UPDATE branches SET balance = balance + :d WHERE bid = :b;
INSERT INTO history (tid, bid, aid, delta, mtime) VALUES (:t, :b, :a, :d, CURRENT_TIMESTAMP);
COMMIT;

-- A help desk with prepared statements. Rows belong to the organization 1 + (id % 1000)^2 / 1000.
-- protocol prepared
-- plan plans=reference organizations=id users=organization_id tickets=organization_id comments=organization_id
CREATE TABLE plans (id int PRIMARY KEY, name text NOT NULL, seats int NOT NULL);
CREATE TABLE organizations (id bigint PRIMARY KEY, plan_id int NOT NULL REFERENCES plans, name text NOT NULL);
CREATE TABLE users (id bigint PRIMARY KEY, organization_id bigint NOT NULL REFERENCES organizations, email text NOT NULL);
CREATE TABLE tickets (id bigserial PRIMARY KEY, organization_id bigint NOT NULL REFERENCES organizations,
  assignee_id bigint REFERENCES users, status text NOT NULL, subject text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE comments (id bigserial PRIMARY KEY, organization_id bigint NOT NULL, ticket_id bigint NOT NULL REFERENCES tickets,
  body text NOT NULL, created_at timestamptz NOT NULL DEFAULT now());
CREATE INDEX ON users (email);
CREATE INDEX ON tickets (organization_id, status, created_at);
CREATE INDEX ON comments (ticket_id);
INSERT INTO plans SELECT i, 'plan ' || i, i * 10 FROM generate_series(1, 4) i;
INSERT INTO organizations SELECT i, 1 + i % 4, 'org ' || i FROM generate_series(1, 1000) i;
INSERT INTO users SELECT i, 1 + (i % 1000) * (i % 1000) / 1000, i::text FROM generate_series(1, 10000) i;
INSERT INTO tickets (organization_id, assignee_id, status, subject)
  SELECT 1 + (i % 1000) * (i % 1000) / 1000, 1 + (i - 1) % 10000, (ARRAY['open', 'pending', 'closed'])[1 + i % 3], md5(i::text)
  FROM generate_series(1, 30000) i;
INSERT INTO comments (organization_id, ticket_id, body)
  SELECT organization_id, id, repeat(subject, 6) FROM generate_series(1, 3), tickets;
-- each call
\set t random(1, 30000)
\set o 1 + (:t % 1000) * (:t % 1000) / 1000
-- call inbox 30
SELECT tickets.*, users.email FROM tickets LEFT JOIN users ON users.id = tickets.assignee_id AND users.organization_id = tickets.organization_id
  WHERE tickets.organization_id = :o AND tickets.status IN ('open', 'pending') ORDER BY tickets.created_at DESC LIMIT 25;
-- call ticket 30
SELECT * FROM tickets WHERE organization_id = :o AND id = :t;
-- call comments 30
SELECT c.* FROM comments c JOIN tickets t ON t.id = c.ticket_id AND c.organization_id = t.organization_id
  WHERE t.organization_id = :o AND t.id = :t ORDER BY c.created_at;
-- call reply 15
BEGIN;
INSERT INTO comments (organization_id, ticket_id, body) VALUES (:o, :t, 'a reply');
UPDATE tickets SET status = 'pending' WHERE organization_id = :o AND id = :t;
COMMIT;
-- call open 8
INSERT INTO tickets (organization_id, status, subject) VALUES (:o, 'open', 'a subject') RETURNING id;
-- call plan 12
SELECT o.name, p.seats FROM organizations o JOIN plans p ON p.id = o.plan_id WHERE o.id = :o;
-- call login 4
\set u random(1, 10000)
SELECT id, organization_id FROM users WHERE email = :u LIMIT 1;

-- The statements of a help desk on Django's ORM, after the tenant was added to each. Nothing is prepared.
-- protocol simple
-- plan plan=reference org=id agent=org_id contact=org_id tag=org_id ticket=org_id message=org_id ticket_tags=org_id audit=org_id
CREATE TABLE plan (id bigint PRIMARY KEY, name text NOT NULL);
CREATE TABLE org (id bigint PRIMARY KEY, slug text NOT NULL, plan_id bigint NOT NULL REFERENCES plan);
CREATE TABLE agent (id bigint PRIMARY KEY, org_id bigint NOT NULL REFERENCES org, email text NOT NULL);
CREATE TABLE contact (id bigint PRIMARY KEY, org_id bigint NOT NULL REFERENCES org, name text NOT NULL);
CREATE TABLE tag (id bigint PRIMARY KEY, org_id bigint NOT NULL REFERENCES org, name text NOT NULL);
CREATE TABLE ticket (id bigserial PRIMARY KEY, org_id bigint NOT NULL REFERENCES org, contact_id bigint NOT NULL REFERENCES contact,
  assignee_id bigint REFERENCES agent, status int NOT NULL, body text NOT NULL);
CREATE TABLE message (id bigserial PRIMARY KEY, org_id bigint NOT NULL, agent_id bigint REFERENCES agent,
  ticket_id bigint NOT NULL REFERENCES ticket, body text NOT NULL);
CREATE TABLE ticket_tags (id bigserial PRIMARY KEY, org_id bigint NOT NULL, ticket_id bigint NOT NULL REFERENCES ticket,
  tag_id bigint NOT NULL REFERENCES tag);
CREATE TABLE audit (id bigserial PRIMARY KEY, org_id bigint NOT NULL REFERENCES org, kind text NOT NULL, object_id bigint NOT NULL);
CREATE INDEX ON ticket (org_id, status, id);
CREATE INDEX ON ticket (contact_id);
CREATE INDEX ON ticket (assignee_id);
CREATE INDEX ON message (ticket_id);
CREATE INDEX ON message (agent_id);
CREATE INDEX ON ticket_tags (ticket_id);
CREATE INDEX ON ticket_tags (tag_id);
INSERT INTO plan SELECT i, 'plan ' || i FROM generate_series(1, 3) i;
INSERT INTO org SELECT i, 'org ' || i, 1 + i % 3 FROM generate_series(1, 1000) i;
INSERT INTO agent SELECT i, 1 + (i % 1000) * (i % 1000) / 1000, md5(i::text) FROM generate_series(1, 5000) i;
INSERT INTO contact SELECT * FROM agent;
INSERT INTO tag SELECT * FROM agent;
INSERT INTO ticket (org_id, contact_id, assignee_id, status, body)
  SELECT 1 + (i % 1000) * (i % 1000) / 1000, 1 + (i - 1) % 5000, 1 + (i - 1) % 5000, i % 3, repeat(md5(i::text), 8)
  FROM generate_series(1, 30000) i;
INSERT INTO message (org_id, agent_id, ticket_id, body) SELECT org_id, assignee_id, id, body FROM generate_series(1, 3), ticket;
INSERT INTO ticket_tags (org_id, ticket_id, tag_id) SELECT org_id, id, contact_id FROM ticket;
-- each call
\set t random(1, 30000)
\set a 1 + (:t - 1) % 5000
\set o 1 + (:t % 1000) * (:t % 1000) / 1000
-- call authenticate 1000
SELECT agent.*, org.*, plan.* FROM agent INNER JOIN org ON agent.org_id = org.id INNER JOIN plan ON org.plan_id = plan.id
  WHERE agent.org_id = :o AND agent.id = :a LIMIT 21;
-- call ticket 420
SELECT * FROM ticket WHERE org_id = :o AND id = :t LIMIT 21;
-- call contact 420
SELECT * FROM contact WHERE org_id = :o AND id = :a LIMIT 21;
-- call tags 420
SELECT tag.* FROM tag INNER JOIN ticket_tags tt ON tag.id = tt.tag_id AND tag.org_id = tt.org_id WHERE tt.org_id = :o AND tt.ticket_id = :t;
-- call messages 420
SELECT m.*, agent.* FROM message m LEFT OUTER JOIN agent ON m.agent_id = agent.id AND m.org_id = agent.org_id
  WHERE m.org_id = :o AND m.ticket_id = :t;
-- call count 321
SELECT count(*) FROM ticket WHERE org_id = :o AND status = 1;
-- call inbox 321
SELECT t.*, c.*, agent.* FROM ticket t INNER JOIN contact c ON t.contact_id = c.id AND t.org_id = c.org_id
  LEFT OUTER JOIN agent ON t.assignee_id = agent.id AND t.org_id = agent.org_id WHERE t.org_id = :o AND t.status = 1 ORDER BY t.id DESC LIMIT 20;
-- call prefetch 321
SELECT tt.ticket_id, tag.* FROM tag INNER JOIN ticket_tags tt ON tag.id = tt.tag_id AND tag.org_id = tt.org_id
  WHERE tt.org_id = :o AND tt.ticket_id IN (:t, :t + 1000, :t + 2000, :t + 3000, :t + 4000, :t + 5000, :t + 6000, :t + 7000, :t + 8000, :t + 9000);
-- call agent 261
SELECT * FROM agent WHERE org_id = :o AND id = :a LIMIT 21;
-- call reply 162
BEGIN;
SELECT * FROM ticket WHERE org_id = :o AND id = :t LIMIT 21 FOR UPDATE;
INSERT INTO message (org_id, agent_id, ticket_id, body) VALUES (:o, :a, :t, 'a reply') RETURNING id;
UPDATE ticket SET contact_id = :a, assignee_id = :a, status = 1, body = 'a text' WHERE org_id = :o AND id = :t;
INSERT INTO audit (org_id, kind, object_id) VALUES (:o, 'reply', :t) RETURNING id;
COMMIT;
-- call open 67
BEGIN;
INSERT INTO ticket (org_id, contact_id, assignee_id, status, body) VALUES (:o, :a, :a, 0, 'a text') RETURNING id;
INSERT INTO message (org_id, agent_id, ticket_id, body) VALUES (:o, :a, :t, 'a text') RETURNING id;
INSERT INTO ticket_tags (org_id, ticket_id, tag_id) VALUES (:o, :t, :a) ON CONFLICT DO NOTHING;
INSERT INTO audit (org_id, kind, object_id) VALUES (:o, 'open', :t) RETURNING id;
COMMIT;

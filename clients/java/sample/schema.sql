CREATE TABLE customer (
  id text PRIMARY KEY,
  name text NOT NULL,
  iban bytea NOT NULL
);

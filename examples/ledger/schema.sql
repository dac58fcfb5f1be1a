CREATE TABLE postings (id bigint PRIMARY KEY, number bigint, payer text, payee text, amount bigint);

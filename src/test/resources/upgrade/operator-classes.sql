-- Builds one table and index for each operator class whose type holds text, with words outside ASCII.
-- differences() then names the indexes that do not return a row which the heap has. It works from PostgreSQL 13 on.
SET search_path = public;
CREATE EXTENSION amcheck; CREATE EXTENSION bloom; CREATE EXTENSION btree_gin; CREATE EXTENSION btree_gist;
CREATE EXTENSION citext; CREATE EXTENSION hstore; CREATE EXTENSION ltree; CREATE EXTENSION pg_trgm;

-- Returns null if the encoding or the locale lacks the character.
CREATE FUNCTION letter(point int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  more int := (point > 127)::int + (point > 2047)::int + (point > 65535)::int;
  bytes text := to_hex((ARRAY[0, 192, 224, 240])[more + 1] | (point >> 6 * more));
BEGIN
  FOR i IN REVERSE more - 1 .. 0 LOOP
    bytes := bytes || to_hex(128 | ((point >> 6 * i) & 63));
  END LOOP;
  PERFORM lower(convert_from(decode(bytes, 'hex'), 'UTF8') COLLATE "default");
  RETURN convert_from(decode(bytes, 'hex'), 'UTF8');
EXCEPTION WHEN untranslatable_character OR character_not_in_repertoire THEN
  RETURN NULL;
END $$;

-- Latin-1, a sample of all scripts, special cases, marks, invisible characters, spaces, and Unicode's new capitals.
CREATE TABLE words AS SELECT point, 'xa' || letter || 'b' || letter AS word FROM (
    SELECT generate_series(160, 255, 3) UNION SELECT generate_series(256, 1423, 29)
    UNION SELECT generate_series(1424, 55295, 997) UNION SELECT generate_series(65536, 131071, 4999)
    UNION SELECT ('x' || lpad(hex, 8, '0'))::bit(32)::int FROM unnest(string_to_array(
      '2D 49 5F 69 AD B2 B5 C4 DF 130 131 149 17F 1C5 301 345 3A3 3C2 416 436 5D0 627 660 93E 94D E31 10D0 13A0 1C89'
      ' 1E9E 2003 200B 200C 200D 200F 2126 212A 2160 24B6 3000 3042 4E2D FB01 FEFF FF21 10400 1F600'
      ' 19B 264 295 898 A7CB A7CE A7D2 A7DC 10D50 16EA0', ' ')) hex
  ) points (point), letter(point) WHERE letter IS NOT NULL;

CREATE TYPE pair AS (word text, number int);
CREATE TYPE span AS RANGE (subtype = text);
DO $$ BEGIN
  EXECUTE (SELECT format('CREATE TYPE label AS ENUM (%s)', string_agg(quote_literal(word), ', ')) FROM words);
END $$;

-- Each returns null for a word that is no label.
DO $$ DECLARE type text; BEGIN
  FOREACH type IN ARRAY '{ltree, lquery, ltxtquery}'::text[] LOOP
    EXECUTE format('CREATE FUNCTION as_%1$s(word text) RETURNS %1$s STABLE LANGUAGE plpgsql AS'
      ' ''BEGIN RETURN word::%1$s; EXCEPTION WHEN syntax_error THEN RETURN NULL; END''', type);
  END LOOP;
END $$;

-- How a word becomes a value for the classes of a type. A computed value is indexed as an expression.
CREATE TABLE forms (name text, type text, value text, is_computed bool DEFAULT false);
INSERT INTO forms VALUES
  ('text', 'text', 'word'), ('varchar', 'varchar', 'word::varchar'), ('bpchar', 'bpchar', 'word::char(20)'),
  ('name', 'name', 'word::name'), ('char', '"char"', 'right(word, 1)::"char"'), ('citext', 'citext', 'word::citext'),
  ('bytea', 'bytea', 'convert_to(word, getdatabaseencoding())'), ('enum', 'anyenum', 'word::label'),
  ('texts', 'anyarray', 'ARRAY[word]'), ('citexts', 'anyarray', 'ARRAY[word::citext]'),
  ('ltrees', 'anyarray', 'ARRAY[as_ltree(word)]'), ('record', 'record', 'ROW(word, 1)::pair'),
  ('range', 'anyrange', 'span(word, word, ''[]'')'), ('jsonb', 'jsonb', 'jsonb_build_object(word, word)'),
  ('hstore', 'hstore', 'hstore(word, word)'), ('ltree', 'ltree', 'as_ltree(word)'),
  ('paths', 'ltree[]', 'ARRAY[as_ltree(word)]'), ('tsvector', 'tsvector', 'to_tsvector(''simple'', word)'),
  ('tsquery', 'tsquery', 'plainto_tsquery(''simple'', word)');
INSERT INTO forms SELECT 'multirange', typname, 'span_multirange(span(word, word, ''[]''))' FROM pg_type
  WHERE typname = 'anymultirange';
INSERT INTO forms SELECT 'computed_' || name, type, value, true FROM forms WHERE name IN ('tsvector', 'tsquery');
DO $$ BEGIN
  IF to_regcollation('"und-x-icu"') IS NOT NULL THEN
    CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
    INSERT INTO forms VALUES ('icu', 'text', 'word COLLATE "und-x-icu"'), ('caseless', 'text', 'word COLLATE caseless');
  END IF;
END $$;

-- A new version's type needs a form, or a place in this list of types without text.
CREATE VIEW untried AS SELECT DISTINCT typname FROM pg_opclass JOIN pg_type t ON t.oid = opcintype
  WHERE opcintype NOT IN (SELECT type::regtype FROM forms) AND typcategory NOT IN ('B', 'D', 'G', 'I', 'N', 'T', 'V')
    AND typname <> ALL ('{aclitem, cid, macaddr, macaddr8, oidvector, pg_lsn, tid, uuid, xid, xid8}');

-- What to search for, if an operator does not take the value itself.
CREATE TABLE probes (type text, value text);
INSERT INTO probes VALUES
  ('text', 'word'), ('name', 'word::name'), ('text[]', 'ARRAY[word]'), ('anyelement', 'word'),
  ('tsquery', 'plainto_tsquery(''simple'', word)'), ('jsonpath', 'format(''$.%1$s == %1$s'','
    ' to_json(word))::jsonpath'), ('ltree', 'as_ltree(word)'), ('lquery', 'as_lquery(word)'),
  ('lquery[]', 'array_remove(ARRAY[as_lquery(word)::text], NULL)::lquery[]'),
  ('ltxtquery', 'as_ltxtquery(word)'), ('anyrange', 'span(word, word, ''[]'')'),
  ('anymultirange', 'span_multirange(span(word, word, ''[]''))');

-- Small pages and long signatures keep a lossy index from matching everything.
CREATE TABLE cases (name text, key text, value text, method text, class text);
DO $$ DECLARE c record; key text; BEGIN
  FOR c IN SELECT concat_ws('_', f.name, amname, opcname) AS name, f.value, is_computed, amname, opcname,
        CASE WHEN opcname ~ 'trgm|ltree|hstore|tsvector' AND amname = 'gist' THEN '(siglen = 256)' END AS signature,
        CASE amname WHEN 'brin' THEN 'WITH (pages_per_range = 1)' WHEN 'gist' THEN 'WITH (fillfactor = 10)' END AS size
      FROM forms f JOIN pg_opclass ON opcintype = f.type::regtype JOIN pg_am a ON a.oid = opcmethod
      WHERE (f.name <> 'caseless' OR opcname !~ 'pattern|trgm' AND amname NOT IN ('spgist', 'bloom'))
        AND ((f.name, amname) <> ('ltrees', 'hash') OR to_regproc('hash_ltree') IS NOT NULL) LOOP
    key := CASE WHEN c.is_computed THEN c.value ELSE 'v' END;
    EXECUTE format('CREATE TABLE %I WITH (fillfactor = 10) AS SELECT point, word, %s AS v FROM words'
      ' WHERE %L !~ ''ltree'' OR as_ltree(word) IS NOT NULL', c.name || '_heap', c.value, c.value);
    EXECUTE format('CREATE INDEX %I ON %I USING %s ((%s) %s %s) %s', c.name, c.name || '_heap', c.amname, key,
      c.opcname, c.signature, c.size);
    INSERT INTO cases VALUES (c.name, key, c.value, c.amname, c.opcname);
  END LOOP;
END $$;

-- Searches for each row with each operator that can match one value. A changed order misleads these searches too,
-- and amcheck verifies the whole order of a B-tree.
CREATE FUNCTION differences() RETURNS TABLE (index text, operator text, points text) LANGUAGE plpgsql
  SET search_path = public SET enable_seqscan = off SET enable_hashjoin = off SET enable_mergejoin = off SET jit = off
AS $$
DECLARE c record; o record; scans bigint; total bigint;
BEGIN
  FOR c IN SELECT * FROM cases ORDER BY name LOOP
    index := c.name;
    total := 0;
    FOR o IN SELECT oprname, oprright::regtype, CASE WHEN oprright = oprleft THEN c.value ELSE p.value END AS probe
        FROM pg_index JOIN pg_opclass k ON k.oid = indclass[0] JOIN pg_amop ON amopfamily = opcfamily
          JOIN pg_operator x ON x.oid = amopopr LEFT JOIN probes p ON to_regtype(p.type) = oprright
        WHERE indexrelid = c.name::regclass AND amoppurpose = 's'
          AND (amoplefttype = opcintype OR opcintype = 'varchar'::regtype)
          AND NOT (c.name ~ '^caseless' AND oprright = 'name'::regtype) -- its hash is wrong in every version
          AND oprname !~ '^([~*#]?[<>]=?[~#]?|<>|<<|>>|&<|&>|-\|-)$' LOOP
      operator := o.oprname || ' ' || o.oprright;
      scans := pg_stat_get_xact_numscans(c.name::regclass);
      EXECUTE format('WITH wanted AS MATERIALIZED (SELECT point AS id, %1$s AS probe FROM %2$I WHERE %3$s %4$s (%1$s))'
        ' SELECT string_agg(to_hex(id), '' '' ORDER BY id) FILTER (WHERE id <> ALL (ARRAY('
        'SELECT point FROM %2$I WHERE %3$s %4$s probe))) FROM wanted',
        o.probe, c.name || '_heap', c.key, o.oprname) INTO points;
      total := total + pg_stat_get_xact_numscans(c.name::regclass) - scans;
      IF points IS NOT NULL THEN
        RETURN NEXT;
      END IF;
    END LOOP;
    ASSERT total > 0, c.name || ' was never searched';
    IF c.method = 'btree' THEN
      BEGIN
        PERFORM bt_index_check(c.name::regclass, true);
      EXCEPTION WHEN index_corrupted OR data_corrupted THEN
        operator := 'amcheck';
        points := SQLERRM;
        RETURN NEXT;
      END;
    END IF;
  END LOOP;
END $$;

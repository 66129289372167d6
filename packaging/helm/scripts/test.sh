# shellcheck shell=bash
# helm test: the application's user writes a row through one Service, and reads it through the other.

PGPASSWORD=$(</etc/matriarch/app/password)
export PGPASSWORD
table=matriarch_test_$RANDOM$RANDOM

has_row() { [ "$(sql -h "$NAME-replicas" -c "TABLE $table")" = written ]; }

sql -h "$NAME-primary" -c "CREATE TABLE $table (word text PRIMARY KEY); INSERT INTO $table VALUES ('written')"
trap 'sql -h "$NAME-primary" -c "DROP TABLE $table"' EXIT
retry 30 has_row || die "The row did not arrive at $NAME-replicas. Run 'matriarch explain' in a member's pod."
echo "Wrote a row through $NAME-primary, and read it through $NAME-replicas"

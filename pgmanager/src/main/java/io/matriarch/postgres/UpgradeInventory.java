package io.matriarch.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a running server has that matters for a major upgrade.
 *
 * @param user       the role that has run {@code initdb}, as which {@code pg_upgrade} must connect
 * @param initdb     the options that give a new cluster the same encoding and locale
 * @param libraries  the libraries of functions in C, and the output plugins of slots
 * @param extensions the installed versions by name
 * @param tables     the number of tables in the database that has most
 * @param slots      all replication slots
 */
record UpgradeInventory(String user, List<String> initdb, Set<String> libraries, Map<String, String> extensions,
                        long tables, long largeObjects, long catalogBytes, List<Slot> slots, List<String> prepared,
                        List<String> subscriptions) {
    private static final Duration QUERY = Duration.ofSeconds(60);

    record Slot(String name, boolean logical, boolean active) {
    }

    static UpgradeInventory of(Connections.Target server) throws SQLException {
        Set<String> libraries = new TreeSet<>();
        Map<String, String> extensions = new TreeMap<>();
        long tables = 0;
        long largeObjects = 0;
        long catalogBytes = 0;
        try (Connection main = open(server)) {
            for (String database : column(main, "SELECT datname FROM pg_database WHERE datallowconn"
                    + " AND datconnlimit <> -2")) {
                try (Connection one = open(server.in(database))) {
                    libraries.addAll(column(one, "SELECT DISTINCT probin FROM pg_proc WHERE oid >= 16384"
                            + " AND prolang = (SELECT oid FROM pg_language WHERE lanname = 'c')"));
                    rows(one, "SELECT extname, extversion FROM pg_extension")
                            .forEach(row -> extensions.put(row.get(0), row.get(1)));
                    tables = Math.max(tables, number(one, "SELECT count(*) FROM pg_class WHERE oid >= 16384"
                            + " AND relkind IN ('r', 'p') AND relpersistence <> 't'"));
                    largeObjects += number(one, "SELECT count(*) FROM pg_largeobject_metadata");
                    catalogBytes += number(one, "SELECT sum(pg_total_relation_size(oid))::bigint FROM pg_class"
                            + " WHERE oid < 16384 AND relkind = 'r' AND relname <> 'pg_largeobject'");
                }
            }
            List<Slot> slots = rows(main, "SELECT slot_name, slot_type, active FROM pg_replication_slots"
                    + " WHERE NOT temporary ORDER BY 1").stream()
                    .map(row -> new Slot(row.get(0), row.get(1).equals("logical"), row.get(2).equals("t"))).toList();
            return new UpgradeInventory(column(main, "SELECT rolname FROM pg_roles WHERE oid = 10").get(0),
                    initdbOptions(main), libraries, extensions, tables, largeObjects, catalogBytes, slots,
                    column(main, "SELECT gid FROM pg_prepared_xacts ORDER BY 1"),
                    column(main, "SELECT subname FROM pg_subscription ORDER BY 1"));
        }
    }

    /** The columns for the locale differ between the versions, so the row is read as JSON. */
    private static List<String> initdbOptions(Connection connection) throws SQLException {
        List<String> row = rows(connection, "SELECT pg_encoding_to_char(encoding), datcollate, datctype,"
                + " coalesce(j ->> 'datlocprovider', 'c'), coalesce(j ->> 'datlocale', j ->> 'daticulocale')"
                + " FROM pg_database d, to_jsonb(d) j WHERE datname = 'template0'").get(0);
        List<String> options = new ArrayList<>(List.of("--locale=C", "--encoding=" + row.get(0),
                "--lc-collate=" + row.get(1), "--lc-ctype=" + row.get(2)));
        if (!row.get(3).equals("c")) {
            String provider = row.get(3).equals("i") ? "icu" : "builtin";
            options.addAll(List.of("--locale-provider=" + provider, "--" + provider + "-locale=" + row.get(4)));
        }
        return options;
    }

    static Connection open(Connections.Target server) throws SQLException {
        return Connections.open(server, "Matriarch", QUERY.plusSeconds(1), QUERY);
    }

    private static long number(Connection connection, String sql) throws SQLException {
        return Long.parseLong(LocalSql.ask(connection, sql).orElse("0"));
    }

    static List<String> column(Connection connection, String sql) throws SQLException {
        return rows(connection, sql).stream().map(row -> row.get(0)).toList();
    }

    static List<List<String>> rows(Connection connection, String sql) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement(); ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                List<String> row = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    row.add(result.getString(i));
                }
                rows.add(row);
            }
        }
        return rows;
    }
}

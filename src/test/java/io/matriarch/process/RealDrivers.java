package io.matriarch.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** The drivers of clients that are installed here, each as a way to put one query through a connection string. */
final class RealDrivers {

    static final List<String> NAMES = List.of("libpq", "jdbc", "sqlalchemy", "pgx");
    private static final String PYTHON = System.getProperty("matriarch.test.python", "/usr/bin/python3");
    private static final String GOPATH = System.getProperty("matriarch.test.gopath", "/usr/share/gocode");

    private final Path work;
    private final String password;
    /** The programs take the string and the query as their last arguments. */
    private final Map<String, List<String>> programs = new TreeMap<>();
    private boolean oldPgx;

    RealDrivers(Path work, String password) throws IOException, InterruptedException {
        this.work = work;
        this.password = password;
        programs.put("libpq", List.of("sh", "-c", "exec psql -XAt \"$0\" -c \"$1\""));
        if (run(List.of("env", PYTHON, "-c", "import sqlalchemy, psycopg2")).isEmpty()) {
            programs.put("sqlalchemy", List.of(PYTHON, "-c",
                    "import sys, sqlalchemy as s; print(s.create_engine(sys.argv[1]).connect().scalar(s.text(sys.argv[2])))"));
        }
        if (run(List.of("env", "go", "list", "github.com/jackc/pgx/v4")).equals("github.com/jackc/pgx/v4")) {
            try (var source = RealDrivers.class.getResourceAsStream("/drivers/pgx.go")) {
                Files.copy(source, work.resolve("pgx.go"));
            }
            assertEquals("", run(List.of("go", "build", "pgx.go")));
            oldPgx = !run(List.of("go", "doc", "github.com/jackc/pgconn")).contains("PreferStandby");
            programs.put("pgx", List.of(work.resolve("pgx").toString()));
        }
    }

    boolean has(String driver) {
        return driver.equals("jdbc") || programs.containsKey(driver);
    }

    /** Whether the driver reads {@code prefer-standby} as {@code any}, as the pgx of Debian 12 does. */
    boolean takesFirstHost(String driver) {
        return driver.equals("pgx") && oldPgx;
    }

    Connection connect(String url) throws SQLException {
        return DriverManager.getConnection(url, "postgres", password);
    }

    /** Puts the query on a thread of its own, without a second attempt. The answer of a program that fails is its complaint. */
    Future<String> ask(String driver, String dsn, String query) {
        FutureTask<String> answer = new FutureTask<>(() -> driver.equals("jdbc") ? byJdbc(dsn, query)
                : run(Stream.concat(programs.get(driver).stream(), Stream.of(dsn, query)).toList()));
        new Thread(answer, driver).start();
        return answer;
    }

    private String byJdbc(String url, String query) throws SQLException {
        try (Connection connection = connect(url); Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(query)) {
            assertTrue(row.next());
            return row.getString(1);
        }
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().putAll(Map.of("PGUSER", "postgres", "PGPASSWORD", password, "LC_ALL", "C.UTF-8", "GO111MODULE", "off", "GOPATH", GOPATH));
        builder.environment().putIfAbsent("HOME", work.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return process.waitFor() == 0 ? output : "failed: " + output;
    }
}

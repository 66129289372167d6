package connect;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;

/** Connects through the JDBC URI of the routers again and again. Its output is like that of write-rows. */
final class Connect {

    private Connect() {
    }

    public static void main(String[] arguments) throws InterruptedException {
        Properties login = new Properties();
        login.setProperty("password", System.getenv("PGPASSWORD"));
        while (true) {
            long began = System.currentTimeMillis();
            String answer = "ok";
            try {
                DriverManager.getConnection(System.getenv("JDBC_ROUTERS"), login).close();
            } catch (SQLException e) {
                answer = e.toString().replace('\n', ' ');
            }
            System.out.println(System.currentTimeMillis() + " " + began * 1000 + " " + answer);
            Thread.sleep(500);
        }
    }
}

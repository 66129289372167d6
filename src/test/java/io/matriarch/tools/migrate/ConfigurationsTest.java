package io.matriarch.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.matriarch.config.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The old and the new configuration of a member. */
class ConfigurationsTest {

    private static final String OLD = """
            scope: main
            name: node1
            restapi: {listen: '10.0.0.11:8008', connect_address: '10.0.0.11:8008'}
            etcd3: {hosts: '10.0.0.21:2379'}
            postgresql:
              listen: 10.0.0.11:5432
              connect_address: 10.0.0.11:5432
              data_dir: /data/main
              authentication:
                superuser: {username: postgres, password: a}
                replication: {username: replicator, password: b}
            """;
    private static final String NEW = OLD.replace("etcd3: {hosts: '10.0.0.21:2379'}",
            "raft: {data_dir: /data/raft, self_addr: '10.0.0.11:2480', partner_addrs: ['10.0.0.12:2480']}");

    @TempDir
    Path dir;

    private List<Check> compare(String old, String fresh) throws Exception {
        Path before = Files.writeString(dir.resolve("patroni.yml"), old);
        Path after = Files.writeString(dir.resolve("matriarch.yml"), fresh);
        return Configurations.compare(before, ConfigLoader.loadClient(Optional.of(before), Map.of()).config(), after,
                ConfigLoader.loadClient(Optional.of(after), Map.of()).config());
    }

    private static List<String> of(Check.Verdict verdict, List<Check> found) {
        return found.stream().filter(check -> check.verdict() == verdict).map(Check::text).toList();
    }

    @Test
    void theSameMemberIsGood() throws Exception {
        List<Check> found = compare(OLD, NEW);
        assertEquals(List.of(), of(Check.Verdict.BAD, found));
        assertEquals(6, of(Check.Verdict.OK, found).size());
        assertTrue(of(Check.Verdict.NOTICE, found).get(0).startsWith("listens on port 2379, as etcd does"));
    }

    @Test
    void anAdapterElsewhereIsNotSpokenOf() throws Exception {
        assertEquals(List.of(), of(Check.Verdict.NOTICE, compare(OLD, NEW + "etcd_adapter: off\n")));
    }

    @Test
    void whatDiffersIsNamed() throws Exception {
        List<Check> found = compare(OLD, NEW.replace("scope: main", "scope: other").replace("node1", "node9").replace("/data/main", "/data/else"));
        assertEquals(List.of("scope was main and is other", "name was node1 and is node9",
                "postgresql.data_dir was /data/main and is /data/else"), of(Check.Verdict.BAD, found));
    }

    @Test
    void aFileForToolsAloneWillDo() throws Exception {
        List<Check> found = compare("scope: main\netcd3: {hosts: '10.0.0.21:2379'}\n", NEW);
        assertEquals(List.of(), of(Check.Verdict.BAD, found));
        assertTrue(of(Check.Verdict.NOTICE, found).get(0).startsWith("names and addresses are not compared"));
    }
}

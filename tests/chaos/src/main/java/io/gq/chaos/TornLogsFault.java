package io.gq.chaos;

import io.gq.it.cluster.DataFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The power of all machines fails in the middle of a write to the log of one group. On two of them a later block of that write has
 * reached the disk and an earlier one has not: disks write in an order of their own. Nobody had acknowledged it, and all that was
 * acknowledged before is there. The group must recover without an operator.
 */
final class TornLogsFault implements Fault {

    private static final int BLOCK = 4096;
    private static final String OPEN_LOG = "log_inprogress_";

    private final Testbed testbed;
    private final Victims victims;
    private final Comeback comeback;
    private List<Integer> off = List.of();

    TornLogsFault(Testbed testbed, Victims victims) {
        this.testbed = testbed;
        this.victims = victims;
        this.comeback = new Comeback(testbed);
    }

    @Override
    public String inject(RandomGenerator random) throws NotInjectedException {
        off = victims.takeAll();
        testbed.powerOff(off);
        comeback.draw(random);
        off.forEach(node -> testbed.disk(node).remount());
        List<Integer> torn = new ArrayList<>(off);
        Collections.shuffle(torn, new Random(random.nextLong()));
        torn.remove(0);
        String group = group(torn, random);
        for (int node : torn) {
            tear(openLog(node, group), random);
        }
        return "brokers " + off + "; group " + group + " torn on " + torn;
    }

    /** One whose log is open on all of these brokers. */
    private String group(List<Integer> nodes, RandomGenerator random) throws NotInjectedException {
        List<String> groups = openLogs(nodes.get(0)).stream()
                .map(TornLogsFault::groupOf)
                .filter(group -> nodes.stream()
                        .allMatch(node -> openLogs(node).stream()
                                .anyMatch(log -> groupOf(log).equals(group))))
                .sorted()
                .toList();
        if (groups.isEmpty()) {
            throw new NotInjectedException("no group whose log is open on brokers " + nodes);
        }
        return groups.get(random.nextInt(groups.size()));
    }

    private Path openLog(int node, String group) {
        return openLogs(node).stream()
                .filter(log -> groupOf(log).equals(group))
                .findFirst()
                .orElseThrow();
    }

    private List<Path> openLogs(int node) {
        return DataFiles.all(testbed.broker(node).dataDir()).stream()
                .filter(file -> file.getFileName().toString().startsWith(OPEN_LOG))
                .filter(file -> !file.toString().contains("/damaged/") && DamageFault.written(file) > 0)
                .collect(Collectors.toList());
    }

    /** The files of a group lie in {@code groups/<group>/current}. */
    private static String groupOf(Path log) {
        return log.getName(log.getNameCount() - 3).toString();
    }

    /** What a write of several blocks leaves that began behind the last entry, when its first block is missing. */
    static void tear(Path log, RandomGenerator random) {
        long next = (DamageFault.written(log) / BLOCK + 1) * BLOCK;
        byte[] later = new byte[1 + random.nextInt(BLOCK)];
        random.nextBytes(later);
        later[0] = 1;
        DataFiles.overwrite(log, next, later);
    }

    @Override
    public void heal() {
        off.forEach(node -> testbed.broker(node).start());
        off.forEach(victims::release);
        comeback.await();
    }
}

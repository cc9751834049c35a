package io.gq.chaos;

import io.gq.core.io.NioStorageFiles;
import io.gq.it.cluster.DataFiles;
import io.gq.testing.FileDamage;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Damages the kinds of files that have no cells of their own. The patterns match paths within the data directory. */
final class OtherFiles {
    /** The broker rebuilds the replicas that depend on these. */
    static final Pattern REPAIRED = Pattern.compile(
            "partitions/.*(?<!\\.log)|controller/machine/.*"
                    + "|(controller/)?raft(_replicated)?/(registry/.*|synced-ends)|controller/raft/wal/.*|gq\\.(?!meta|lock).*");

    /** All replicas depend on these. */
    static final Pattern SHARED = Pattern.compile("state/(CURRENT|MANIFEST-.*|.*\\.sst)|gq\\.meta");

    /** The identifiers in which files of one kind differ. */
    private static final Pattern IDS = Pattern.compile("[0-9a-f-]{36}|\\d+");

    private OtherFiles() {}

    /** Each kind of file is equally likely, however many files it has. */
    static DamageFault.Damage damage(Pattern paths) {
        return (dir, random) -> {
            TreeMap<String, List<Path>> kinds = DataFiles.all(dir).stream()
                    .map(dir::relativize)
                    .filter(name -> paths.matcher(name.toString()).matches())
                    .filter(name -> DamageFault.written(dir.resolve(name)) > 0)
                    .sorted()
                    .collect(Collectors.groupingBy(
                            name -> IDS.matcher(name.toString()).replaceAll(""), TreeMap::new, Collectors.toList()));
            if (kinds.isEmpty()) {
                throw new NotInjectedException("no file of this kind has any content");
            }
            Path name = any(any(List.copyOf(kinds.values()), random), random);
            FileDamage damage = any(List.of(FileDamage.values()), random);
            int position = random.nextInt(4) == 0 ? 0 : (int) random.nextLong(DamageFault.written(dir.resolve(name)));
            damage.apply(new NioStorageFiles(), dir.resolve(name), position);
            return name + ": " + damage + " at " + position;
        };
    }

    private static <T> T any(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }
}

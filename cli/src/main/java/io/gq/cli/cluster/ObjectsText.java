package io.gq.cli.cluster;

import io.gq.cli.support.Amounts;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.admin.ObjectVerification;
import io.gq.client.admin.PartitionVerification;
import java.util.ArrayList;
import java.util.List;

/** Shows what {@code verify} has found in the object store. */
final class ObjectsText {

    private ObjectsText() {}

    static JsonObject json(ObjectVerification objects) {
        return JsonObject.of("clean", objects.clean())
                .with("checked", objects.objects())
                .with("bytes", objects.bytes())
                .with("read", objects.read())
                .with("damaged", objects.damaged())
                .with("damage", objects.damage())
                .with("uncatalogued", objects.uncatalogued())
                .with("error", objects.error());
    }

    /** Empty if no partition has objects. */
    static String text(List<PartitionVerification> verified) {
        Table table = new Table("TOPIC", "PARTITION", "OBJECTS", "BYTES", "CHECKED", "RESULT");
        StringBuilder notes = new StringBuilder();
        boolean any = false;
        long uncatalogued = 0;
        for (PartitionVerification partition : verified) {
            ObjectVerification objects = partition.objects();
            if (objects == null) {
                continue;
            }
            any = true;
            uncatalogued += objects.uncatalogued();
            table.row(
                    partition.partition().topic(),
                    partition.partition().partition(),
                    objects.objects(),
                    objects.bytes(),
                    objects.read() ? "contents" : "sizes",
                    result(objects));
            objects.damage()
                    .forEach(damage -> notes.append(partition.partition())
                            .append(": ")
                            .append(damage)
                            .append('\n'));
        }
        if (uncatalogued > 0) {
            notes.append("Objects in no catalogue: ")
                    .append(uncatalogued)
                    .append(" (they are being uploaded, or their leader will delete them).\n");
        }
        if (verified.stream()
                .map(PartitionVerification::objects)
                .anyMatch(objects -> objects != null && !objects.read())) {
            notes.append("The contents of the objects were not checked; add --read-objects for that.\n");
        }
        return any ? table.text() + "\n" + notes : "";
    }

    private static String result(ObjectVerification objects) {
        List<String> problems = new ArrayList<>();
        if (objects.damaged() > 0) {
            problems.add("DAMAGED: " + Amounts.count(objects.damaged(), "object"));
        }
        if (!objects.error().isEmpty()) {
            problems.add("NOT VERIFIED: " + objects.error());
        }
        return problems.isEmpty() ? "ok" : String.join("; ", problems);
    }
}

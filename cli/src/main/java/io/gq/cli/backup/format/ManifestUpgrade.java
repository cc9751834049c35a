package io.gq.cli.backup.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/** Converts a manifest of version 1, which has no pages and lists rows as plain objects. */
final class ManifestUpgrade {

    private ManifestUpgrade() {}

    /** Changes the tree in place. Anything malformed is left for the decoder to reject. */
    static JsonNode fromVersionOne(JsonNode manifest) throws IOException {
        for (JsonNode topic : manifest.path("topics")) {
            for (JsonNode partition : topic.path("partitions")) {
                for (JsonNode records : partition.path("records")) {
                    if (records instanceof ObjectNode extent) {
                        extent.put("level", 0).set("dataBytes", extent.at("/object/bytes"));
                    }
                }
                if (partition.path("rows") instanceof ArrayNode rows) {
                    upgradeRows(rows);
                }
            }
        }
        return manifest;
    }

    private static void upgradeRows(ArrayNode rows) throws IOException {
        long offset = 0;
        for (int i = 0; i < rows.size() && rows.get(i).isObject(); i++) {
            Extent extent = Extent.ofRows(ManifestCodec.JSON.treeToValue(rows.get(i), ObjectRef.class), offset);
            rows.set(i, ManifestCodec.JSON.<JsonNode>valueToTree(extent));
            offset = extent.endOffset();
        }
    }
}

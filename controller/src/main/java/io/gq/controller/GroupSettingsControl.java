package io.gq.controller;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupSettings;
import io.gq.core.service.GroupService;
import io.gq.proto.v1.AlterGroupSettingsCommand;

/** Changes the settings of consumer and share groups. */
final class GroupSettingsControl {

    /** Settings outlive their groups, and every broker keeps them in memory. */
    static final int GROUPS_MAX = 10_000;

    private GroupSettingsControl() {}

    static Decision alter(ClusterImage image, AlterGroupSettingsCommand command, long timestampMs) {
        String group = command.getGroup();
        if (group.isEmpty() || group.length() > GroupService.NAME_MAX) {
            return Decision.refused(
                    image,
                    ErrorCode.INVALID_REQUEST,
                    "group: " + group.length() + " characters (expected: 1 to " + GroupService.NAME_MAX + ")");
        }
        GroupSettings before = image.groupSettings(group);
        GroupSettings after;
        try {
            after = before.with(command.getSetMap(), command.getUnsetList());
        } catch (BrokerException e) {
            return Decision.refused(image, e.code(), String.valueOf(e.getMessage()));
        }
        if (after.equals(before)) {
            return Decision.accepted(image);
        }
        if (before.overrides().isEmpty() && image.configuredGroups().size() >= GROUPS_MAX) {
            return Decision.refused(
                    image,
                    ErrorCode.INVALID_CONFIG,
                    GROUPS_MAX + " groups already have settings. Delete the settings of unused groups first.");
        }
        return Decision.accepted(
                image.change(timestampMs).groupSettings(group, after).build());
    }
}

package io.gq.cli.config;

import io.gq.cli.support.AdminCommand;
import io.gq.cli.support.ExitCodes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.client.GqException;
import io.gq.client.admin.BrokerSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The broker selection and the output that the commands for settings share. */
abstract class ConfigCommand extends AdminCommand {

    @Option(
            names = "--broker",
            paramLabel = "ID",
            split = ",",
            description = "Only these brokers. Default: all brokers.")
    List<Integer> brokers = new ArrayList<>();

    ConfigCommand(Terminal terminal) {
        super(terminal);
    }

    /** Prints the selected settings and the brokers that failed, and returns the exit code. */
    final int print(List<BrokerSettings> results, Predicate<BrokerSettings.Setting> selected) {
        reply(
                Map.of(
                        "brokers",
                        results.stream().map(broker -> json(broker, selected)).toList()),
                table(results, selected));
        List<GqException> errors =
                results.stream().flatMap(broker -> broker.error().stream()).toList();
        errors.forEach(error -> common.remark(terminal, String.valueOf(error.getMessage())));
        return errors.isEmpty() ? ExitCodes.OK : ExitCodes.UNHEALTHY;
    }

    /** Brokers that agree on a setting share a row. */
    private static String table(List<BrokerSettings> results, Predicate<BrokerSettings.Setting> selected) {
        Map<BrokerSettings.Setting, List<String>> nodes = new LinkedHashMap<>();
        for (BrokerSettings broker : results) {
            broker.settings().stream()
                    .filter(selected)
                    .forEach(setting -> nodes.computeIfAbsent(setting, s -> new ArrayList<>())
                            .add(Integer.toString(broker.node())));
        }
        Table table = new Table("SETTING", "BROKERS", "VALUE", "CHANGE", "ORIGIN");
        nodes.keySet().stream()
                .sorted(Comparator.comparing(BrokerSettings.Setting::key))
                .forEach(s -> table.row(
                        s.key(),
                        String.join(",", nodes.get(s)),
                        quoted(s.value()),
                        s.needsRestart() ? "needs a restart" : "at run time",
                        s.overridden() ? s.origin() + " (at startup: " + quoted(s.startupValue()) + ")" : s.origin()));
        return table.text();
    }

    private static String quoted(String value) {
        return value.isEmpty() ? "''" : value;
    }

    private static JsonObject json(BrokerSettings broker, Predicate<BrokerSettings.Setting> selected) {
        JsonObject json = JsonObject.of("node", broker.node())
                .with(
                        "settings",
                        broker.settings().stream()
                                .filter(selected)
                                .map(ConfigCommand::json)
                                .toList());
        broker.error().ifPresent(error -> {
            json.put("error", error.code().name());
            json.put("message", String.valueOf(error.getMessage()));
        });
        return json;
    }

    private static JsonObject json(BrokerSettings.Setting setting) {
        return JsonObject.of("key", setting.key())
                .with("value", setting.value())
                .with("origin", setting.origin())
                .with("startup_value", setting.startupValue())
                .with("needs_restart", setting.needsRestart());
    }
}

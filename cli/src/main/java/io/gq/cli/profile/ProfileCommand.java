package io.gq.cli.profile;

import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.CommandHelp;
import io.gq.cli.support.CommonOptions;
import io.gq.cli.support.Connection;
import io.gq.cli.support.ConnectionSetting;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.ListOutput;
import io.gq.cli.support.Profile;
import io.gq.cli.support.ProfileFile;
import io.gq.cli.support.Profiles;
import io.gq.cli.support.Reply;
import io.gq.cli.support.Subject;
import io.gq.cli.support.Table;
import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gq profile} and {@code gq-admin profile}. */
@Command(
        name = "profile",
        mixinStandardHelpOptions = true,
        description = {
            "Save and select connections to clusters.",
            "A profile holds a cluster's addresses, TLS files and login. It stores the paths of secrets, never a secret. Commands use"
                    + " the profile in --profile or GQ_PROFILE, or else the current one. They use none if --bootstrap or GQ_BOOTSTRAP names the brokers.",
            "Profiles are stored in ~/.config/gq/profiles.json (environment: XDG_CONFIG_HOME or GQ_PROFILES_FILE)."
        })
@CommandHelp(
        subject = Subject.CONNECTIONS,
        examples = {"${ROOT-COMMAND-NAME} profile list", "${ROOT-COMMAND-NAME} profile use prod"})
public final class ProfileCommand implements ClusterCommand {

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}");

    private final Terminal terminal;
    private final ProfileFile file;
    private CommonOptions common = new CommonOptions();

    public ProfileCommand(Terminal terminal) {
        this.terminal = terminal;
        this.file = ProfileFile.of(terminal.environment());
    }

    @Override
    public Duration timeoutDefault() {
        return Duration.ofSeconds(10);
    }

    @Override
    public void use(CommonOptions options) {
        common = options;
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = {
                "Save the connection options as a new profile.",
                "Options that you omit are taken from their variables. The files must be readable, but the cluster is not contacted."
            })
    @CommandHelp(
            examples =
                    "${ROOT-COMMAND-NAME} profile create prod --bootstrap broker1:9092 --tls-ca ca.pem --login-token-file ops.token --use")
    void create(
            @Parameters(paramLabel = "NAME", description = "Name of the profile.") String name,
            @Option(names = "--use", description = "Also make it the current profile.") boolean select)
            throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new UsageException(
                    "NAME: '" + name
                            + "' (expected: 1 to 64 letters, digits, dots, underscores and dashes, starting with a letter or digit)");
        }
        Connection given = common.connectionOptions().withoutProfile(terminal.environment());
        if (!given.token().isEmpty()) {
            throw new UsageException(
                    "A profile stores no secret, so it cannot take GQ_TOKEN. Save the token in a file and add --login-token-file FILE, or unset GQ_TOKEN.");
        }
        Profile profile = checked(name, given.settings());
        Profiles saved = file.update(profiles -> {
            if (profiles.byName().containsKey(name)) {
                throw new UsageException("Profile '" + name + "' already exists. Change it with gq profile alter.");
            }
            return select ? profiles.with(profile).using(name) : profiles.with(profile);
        });
        print(saved, profile);
        if (select) {
            warnOfVariables(saved, name);
        }
    }

    @Command(
            name = "alter",
            mixinStandardHelpOptions = true,
            description = {
                "Change the settings of a profile.",
                "Only the given options change, and variables are ignored. A token replaces a user and password, and the reverse."
            })
    @CommandHelp(examples = "${ROOT-COMMAND-NAME} profile alter prod --tls-ca new-ca.pem --unset tls_cert,tls_key")
    void alter(
            @Parameters(paramLabel = "NAME", description = "Name of the profile.") String name,
            @Option(
                            names = "--unset",
                            paramLabel = "SETTING",
                            split = ",",
                            description = "Remove this setting, as named by profile show.")
                    @Nullable
                    List<ConnectionSetting> unset)
            throws IOException {
        Map<ConnectionSetting, String> given =
                common.connectionOptions().withoutProfile(Map.of()).settings();
        if (given.isEmpty() && unset == null) {
            throw new UsageException("Give at least one connection option, such as --bootstrap, or --unset.");
        }
        Profiles saved = file.update(profiles -> {
            Map<ConnectionSetting, String> settings =
                    new HashMap<>(profiles.get(name).settings());
            if (given.containsKey(ConnectionSetting.LOGIN_TOKEN_FILE)) {
                settings.keySet().removeIf(ConnectionSetting::isLogin);
            } else if (given.keySet().stream().anyMatch(ConnectionSetting::isLogin)) {
                settings.remove(ConnectionSetting.LOGIN_TOKEN_FILE);
            }
            if (unset != null) {
                unset.forEach(settings::remove);
            }
            settings.putAll(given);
            return profiles.with(checked(name, settings));
        });
        print(saved, saved.get(name));
        if (name.equals(saved.current())) {
            warnOfVariables(saved, name);
        }
    }

    @Command(
            name = "use",
            mixinStandardHelpOptions = true,
            description = {
                "Make a profile the current one.",
                "This applies to all of your shells. To select a profile in one shell, set GQ_PROFILE."
            })
    @CommandHelp(examples = {"${ROOT-COMMAND-NAME} profile use prod", "${ROOT-COMMAND-NAME} profile use --none"})
    void select(
            @Parameters(paramLabel = "NAME", arity = "0..1", description = "Name of the profile.") @Nullable
                    String name,
            @Option(
                            names = "--none",
                            description = "Have no current profile, so that commands connect to this machine.")
                    boolean none)
            throws IOException {
        if (none == (name != null)) {
            throw new UsageException("Give either the name of a profile or --none.");
        }
        Profiles saved = file.update(profiles ->
                profiles.using(name == null ? "" : profiles.get(name).name()));
        done(
                JsonObject.of("current", name),
                name == null ? "No profile is current." : "The current profile is " + name + ".");
        warnOfVariables(saved, saved.current());
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List the profiles.")
    @CommandHelp(examples = "${ROOT-COMMAND-NAME} profile list")
    void list() {
        Profiles profiles = file.read();
        ListOutput out = new ListOutput(terminal, common.json(), "PROFILE", "CURRENT", "BOOTSTRAP", "TLS", "LOGIN");
        for (Profile profile : profiles.byName().values()) {
            Map<ConnectionSetting, String> settings = profile.settings();
            out.add(
                    json(profiles, profile),
                    profile.name(),
                    profile.name().equals(profiles.current()) ? "yes" : "no",
                    settings.get(ConnectionSetting.BOOTSTRAP),
                    settings.containsKey(ConnectionSetting.TLS_CERT)
                            ? "mutual"
                            : settings.containsKey(ConnectionSetting.TLS_CA) ? "yes" : "no",
                    settings.containsKey(ConnectionSetting.LOGIN_TOKEN_FILE)
                            ? "(token)"
                            : settings.getOrDefault(ConnectionSetting.LOGIN_USER, "(none)"));
        }
        out.finish();
        if (!profiles.byName().isEmpty()) {
            warnOfVariables(profiles, profiles.current());
        }
    }

    @Command(name = "show", mixinStandardHelpOptions = true, description = "Show the settings of a profile.")
    @CommandHelp(examples = "${ROOT-COMMAND-NAME} profile show prod")
    void show(
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            description =
                                    "Name of the profile. Default: the one in --profile or GQ_PROFILE, or the current one.")
                    @Nullable
                    String name) {
        Profiles profiles = file.read();
        String named = name != null ? name : common.connectionOptions().profile();
        Profile profile = named != null
                ? profiles.get(named)
                : profiles.selected(terminal.environment())
                        .orElseThrow(
                                () -> new UsageException("No profile is current. Name one, or see gq profile list."));
        print(profiles, profile);
        warnOfVariables(profiles, profile.name());
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = {"Delete a profile.", "The files that it names are kept."})
    @CommandHelp(examples = "${ROOT-COMMAND-NAME} profile delete staging")
    void delete(@Parameters(paramLabel = "NAME", description = "Name of the profile.") String name) throws IOException {
        var unused = file.update(profiles -> profiles.without(name));
        done(JsonObject.of("deleted", name), "Deleted profile " + name + ".");
    }

    /** Makes the paths absolute, and checks everything that needs no cluster. */
    private static Profile checked(String name, Map<ConnectionSetting, String> given) {
        Map<ConnectionSetting, String> settings = new HashMap<>(given);
        settings.values().removeIf(String::isEmpty);
        if (!settings.containsKey(ConnectionSetting.BOOTSTRAP)) {
            throw new UsageException("A profile needs the cluster's addresses. Add --bootstrap HOST:PORT.");
        }
        settings.replaceAll((setting, value) ->
                setting.namesFile(value) ? Path.of(value).toAbsolutePath().toString() : value);
        var unused = new Connection(name, settings, "").client();
        return new Profile(name, settings);
    }

    /** Names the variables that keep commands from using this profile as it is shown. */
    private void warnOfVariables(Profiles profiles, String shown) {
        Map<String, String> environment = terminal.environment();
        String named = environment.getOrDefault("GQ_PROFILE", "");
        if (environment.containsKey("GQ_BOOTSTRAP")) {
            common.remark(
                    terminal,
                    "warning: GQ_BOOTSTRAP is set, so commands in this shell use a profile only with --profile.");
            return;
        }
        if (!named.isEmpty() && !named.equals(shown) && shown.equals(profiles.current())) {
            common.remark(terminal, "warning: GQ_PROFILE is set, so commands in this shell use profile " + named + ".");
        }
        List<String> overriding = Stream.concat(
                        Arrays.stream(ConnectionSetting.values()).map(ConnectionSetting::variable),
                        Stream.of("GQ_TOKEN"))
                .filter(variable -> !environment.getOrDefault(variable, "").isEmpty())
                .toList();
        if (!shown.isEmpty() && !overriding.isEmpty()) {
            common.remark(
                    terminal,
                    "warning: Without --profile, these variables override the profile in this shell: "
                            + String.join(", ", overriding) + ".");
        }
    }

    private void print(Profiles profiles, Profile profile) {
        if (common.json()) {
            Reply.json(terminal, json(profiles, profile));
            return;
        }
        Table table = new Table("SETTING", "VALUE");
        new TreeMap<>(profile.settings()).forEach((setting, value) -> table.row(setting.field(), value));
        Reply.text(
                terminal,
                "profile " + profile.name() + (profile.name().equals(profiles.current()) ? " (current)" : "") + " in "
                        + file.path() + "\n" + table.text());
    }

    private static JsonObject json(Profiles profiles, Profile profile) {
        JsonObject json = JsonObject.of("name", profile.name())
                .with("current", profile.name().equals(profiles.current()));
        for (ConnectionSetting setting : ConnectionSetting.values()) {
            json.put(setting.field(), profile.settings().get(setting));
        }
        return json;
    }

    private void done(JsonObject json, String message) {
        if (common.json()) {
            Reply.json(terminal, json);
        } else {
            terminal.say(message);
        }
    }
}

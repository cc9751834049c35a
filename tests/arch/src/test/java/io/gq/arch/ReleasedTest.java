package io.gq.arch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.gq.cli.support.ClusterCommand;
import io.gq.cli.support.CommonOptions;
import io.gq.controller.topic.TopicSetting;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.HelloRequest;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Programs, scripts and files written against a released version keep working. What they may use stands in {@code released/*.txt}:
 * nothing on these lists may go. With {@code -Dgq.released.add=true} this test adds what is new, for the reviewer to see.
 */
class ReleasedTest {

    private static final Path LISTS = Code.ROOT.resolve("tests/arch/src/test/resources/released");

    @Test
    void shouldKeepPublicMembersOfTheSdk() throws IOException {
        NavigableSet<String> members = new TreeSet<>();
        Deque<JavaClass> types =
                new ArrayDeque<>(Code.MAIN.stream().filter(ReleasedTest::inSdk).toList());
        while (!types.isEmpty()) {
            JavaClass type = types.remove();
            if (members.add(type.getName())) {
                type.getMembers().stream().filter(ReleasedTest::visible).forEach(member -> {
                    members.add(member.getFullName());
                    member.getAllInvolvedRawTypes().stream()
                            .filter(involved -> involved.getPackageName().startsWith("io.gq.core"))
                            .forEach(types::add);
                });
            }
        }
        assertKept("sdk", members);
    }

    @Test
    void shouldKeepMessagesAndCallsOfTheProtocol() throws IOException {
        NavigableSet<String> parts = new TreeSet<>();
        for (FileDescriptor file : List.of(
                io.gq.proto.v1.Error.getDescriptor().getFile(),
                HelloRequest.getDescriptor().getFile(),
                CreateTopicRequest.getDescriptor().getFile(),
                HeartbeatRequest.getDescriptor().getFile(),
                ControllerCommand.getDescriptor().getFile())) {
            file.getMessageTypes()
                    .forEach(message -> message.getFields()
                            .forEach(field -> parts.add("%s = %d %s%s"
                                    .formatted(
                                            field.getFullName(),
                                            field.getNumber(),
                                            field.isRepeated() ? "repeated " : "",
                                            field.getType().name().toLowerCase(Locale.ROOT)))));
            file.getEnumTypes()
                    .forEach(type -> type.getValues()
                            .forEach(value -> parts.add(value.getFullName() + " = " + value.getNumber())));
            file.getServices()
                    .forEach(service -> service.getMethods().stream()
                            .map(ReleasedTest::call)
                            .forEach(parts::add));
        }
        assertKept("protocol", parts);
    }

    @Test
    void shouldKeepCommandsAndTheirOptions() throws IOException {
        NavigableSet<String> options = new TreeSet<>();
        for (JavaClass type : Code.MAIN) {
            if (type.isAnnotatedWith(Command.class)) {
                Class<?> command = type.reflect();
                for (String name : names(command.getAnnotation(Command.class))) {
                    addOptions(name, command, options);
                    for (Method method : command.getDeclaredMethods()) {
                        if (method.isAnnotationPresent(Command.class)) {
                            String sub = name + " "
                                    + method.getAnnotation(Command.class).name();
                            Stream.of(method.getParameters())
                                    .forEach(parameter -> addOption(sub, parameter, parameter.getType(), options));
                            addOptions(sub, CommonOptions.class, options);
                        }
                    }
                }
            }
        }
        assertKept("commands", options);
    }

    @Test
    void shouldKeepSettings() throws IOException {
        NavigableSet<String> settings = new TreeSet<>();
        Deque<String> path = new ArrayDeque<>();
        for (String line : Files.readAllLines(Code.ROOT.resolve("configs/broker.yaml"))) {
            String key = line.replaceFirst("^ *(?:- )?", "").replaceFirst(":.*", "");
            if (line.isBlank() || line.stripLeading().startsWith("#")) {
                continue;
            }
            int depth = line.replaceFirst("- ", "  ").replaceFirst("\\S.*", "").length() / 2;
            while (path.size() > depth) {
                path.removeLast();
            }
            path.addLast(key);
            settings.add(String.join(".", path));
        }
        Arrays.stream(TopicSetting.values())
                .map(setting -> "topic setting " + setting.key())
                .forEach(settings::add);
        Arrays.stream(ErrorCode.values())
                .map(code -> "error " + code.label() + " " + code.name() + " " + code.kind())
                .forEach(settings::add);
        assertKept("settings", settings);
    }

    private static boolean inSdk(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getPackageName().startsWith("io.gq.client")
                && !type.getPackageName().contains(".internal");
    }

    private static boolean visible(JavaMember member) {
        return (member.getModifiers().contains(JavaModifier.PUBLIC)
                        || member.getModifiers().contains(JavaModifier.PROTECTED))
                && !member.getModifiers().contains(JavaModifier.SYNTHETIC);
    }

    private static String call(MethodDescriptor method) {
        return "%s: %s%s -> %s%s"
                .formatted(
                        method.getFullName(),
                        method.isClientStreaming() ? "stream " : "",
                        method.getInputType().getName(),
                        method.isServerStreaming() ? "stream " : "",
                        method.getOutputType().getName());
    }

    private static List<String> names(Command command) {
        return Stream.concat(Stream.of(command.name()), Stream.of(command.aliases()))
                .toList();
    }

    private static void addOptions(String command, Class<?> type, Set<String> options) {
        if (ClusterCommand.class.isAssignableFrom(type)) {
            addOptions(command, CommonOptions.class, options);
        }
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            Stream.of(level.getDeclaredFields()).forEach(field -> addOption(command, field, field.getType(), options));
        }
    }

    private static void addOption(String command, AnnotatedElement place, Class<?> type, Set<String> options) {
        if (place.isAnnotationPresent(Option.class)) {
            Stream.of(place.getAnnotation(Option.class).names())
                    .map(spelling -> command + " " + spelling)
                    .forEach(options::add);
        }
        if (place.isAnnotationPresent(Mixin.class)) {
            addOptions(command, type, options);
        }
    }

    private static void assertKept(String list, NavigableSet<String> present) throws IOException {
        Path file = LISTS.resolve(list + ".txt");
        NavigableSet<String> released = new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());

        assertThat(without(released, present))
                .as("released, and gone: a program, script or file of somebody's no longer works")
                .isEmpty();
        if (Boolean.getBoolean("gq.released.add")) {
            Files.write(file, present);
            return;
        }
        assertThat(without(present, released))
                .as("new, and not in %s (run this test with -Dgq.released.add=true)", file.getFileName())
                .isEmpty();
    }

    private static NavigableSet<String> without(NavigableSet<String> all, NavigableSet<String> known) {
        NavigableSet<String> rest = new TreeSet<>(all);
        rest.removeAll(known);
        return rest;
    }
}

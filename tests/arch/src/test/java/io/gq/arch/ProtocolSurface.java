package io.gq.arch;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The messages, fields, enum values and calls of all proto files, one per line. */
final class ProtocolSurface {

    private static final Path SOURCES = Code.ROOT.resolve("proto/src/main/proto");
    private static final Pattern WORD_START = Pattern.compile("(?:^|_)([a-z])");

    private ProtocolSurface() {}

    static NavigableSet<String> list() throws IOException {
        NavigableSet<String> lines = new TreeSet<>();
        for (FileDescriptor file : files()) {
            file.getMessageTypes().forEach(message -> addMessage(message, lines));
            file.getEnumTypes().forEach(type -> addEnum(type, lines));
            file.getServices().forEach(service -> service.getMethods().forEach(method -> lines.add(call(method))));
        }
        return lines;
    }

    private static List<FileDescriptor> files() throws IOException {
        try (Stream<Path> sources = Files.walk(SOURCES)) {
            return sources.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".proto"))
                    .map(ProtocolSurface::descriptor)
                    .toList();
        }
    }

    /** The generator names a file's class after the file, and adds a suffix if a message or service has that name. */
    private static FileDescriptor descriptor(String file) {
        String name = "io.gq.proto.v1."
                + WORD_START
                        .matcher(file.replace(".proto", ""))
                        .replaceAll(start -> start.group(1).toUpperCase(Locale.ROOT));
        Module module = ProtocolSurface.class.getModule();
        try {
            Class<?> suffixed = Class.forName(module, name + "OuterClass");
            Class<?> type = suffixed == null ? Class.forName(name) : suffixed;
            return (FileDescriptor) type.getMethod("getDescriptor").invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void addMessage(Descriptor message, Set<String> lines) {
        lines.add(message.getFullName());
        for (FieldDescriptor field : message.getFields()) {
            lines.add("%s = %d %s%s"
                    .formatted(
                            field.getFullName(),
                            field.getNumber(),
                            field.isRepeated() ? "repeated " : "",
                            type(field)));
        }
        message.getNestedTypes().forEach(nested -> addMessage(nested, lines));
        message.getEnumTypes().forEach(type -> addEnum(type, lines));
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getName();
            case ENUM -> field.getEnumType().getName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private static void addEnum(EnumDescriptor type, Set<String> lines) {
        type.getValues().forEach(value -> lines.add(value.getFullName() + " = " + value.getNumber()));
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
}

package io.gq.cli.support;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The JSON of the profiles file. It uses the streaming parser, because an object mapper would double the time of a short command. */
final class ProfileCodec {

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final Path file;
    private final JsonParser parser;

    private ProfileCodec(Path file, JsonParser parser) {
        this.file = file;
        this.parser = parser;
    }

    static Profiles read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file);
                JsonParser parser = JSON.createParser(in)) {
            return parser.nextToken() == null ? Profiles.NONE : new ProfileCodec(file, parser).profiles();
        } catch (JsonProcessingException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw new UsageException(file + ":" + line + " is not valid JSON: " + e.getOriginalMessage()
                    + ". Check that line for typing errors and no-break spaces.");
        }
    }

    private Profiles profiles() throws IOException {
        String current = "";
        SortedMap<String, Profile> byName = new TreeMap<>();
        requireObject("the document");
        while (nextField()) {
            switch (parser.currentName()) {
                case "current" -> current = string();
                case "profiles" -> {
                    requireObject("profiles");
                    while (nextField()) {
                        byName.put(parser.currentName(), profile(parser.currentName()));
                    }
                }
                default -> throw invalid("field '" + parser.currentName() + "'", "current or profiles");
            }
        }
        if (parser.nextToken() != null) {
            throw invalid("a second JSON document", "only one; move its profiles into the first");
        }
        return new Profiles(current, byName);
    }

    private Profile profile(String name) throws IOException {
        Map<String, ConnectionSetting> known = new LinkedHashMap<>();
        for (ConnectionSetting setting : ConnectionSetting.values()) {
            known.put(setting.field(), setting);
        }
        Map<ConnectionSetting, String> settings = new HashMap<>();
        requireObject("profile " + name);
        while (nextField()) {
            ConnectionSetting setting = known.get(parser.currentName());
            if (setting == null) {
                throw invalid("field '" + parser.currentName() + "'", "one of " + String.join(", ", known.keySet()));
            }
            String value = string();
            if (!value.isEmpty()) {
                settings.put(
                        setting,
                        setting.namesFile(value) ? file.resolveSibling(value).toString() : value);
            }
        }
        if (!settings.containsKey(ConnectionSetting.BOOTSTRAP)) {
            throw invalid("profile " + name, "a field bootstrap");
        }
        return new Profile(name, settings);
    }

    /** Advances to the value of the next field, or returns false at the end of the object. */
    private boolean nextField() throws IOException {
        return parser.nextToken() == JsonToken.FIELD_NAME && parser.nextToken() != null;
    }

    private void requireObject(String what) {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw invalid(what, "an object");
        }
    }

    private String string() throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
            throw invalid(parser.currentName(), "a string");
        }
        return parser.getText();
    }

    private UsageException invalid(String what, String expected) {
        return new UsageException(
                file + ":" + parser.currentTokenLocation().getLineNr() + ": " + what + " (expected: " + expected + ")");
    }

    static String text(Profiles profiles) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text).useDefaultPrettyPrinter()) {
            json.writeStartObject();
            json.writeStringField("current", profiles.current());
            json.writeObjectFieldStart("profiles");
            for (Profile profile : profiles.byName().values()) {
                json.writeObjectFieldStart(profile.name());
                for (Map.Entry<ConnectionSetting, String> setting : new TreeMap<>(profile.settings()).entrySet()) {
                    json.writeStringField(setting.getKey().field(), setting.getValue());
                }
                json.writeEndObject();
            }
            json.writeEndObject();
            json.writeEndObject();
        }
        return text + "\n";
    }
}

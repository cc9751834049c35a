package io.gq.cli.definitions;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.cli.support.UsageException;
import io.gq.core.definitions.Definitions;
import io.gq.core.definitions.DocumentReader;
import io.gq.core.definitions.InvalidDefinitionsException;
import io.gq.core.definitions.Node;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;

/** Reads definitions from YAML. It only composes nodes, so YAML's rules for truth values and numbers never apply. */
final class YamlInput {

    private static final int BYTES_MAX = 32 << 20;
    private static final char BYTE_ORDER_MARK = '\ufeff';
    private static final String NO_BREAK_SPACES = "\u00a0\u2007\u202f";
    private static final String TYPOGRAPHIC_QUOTES = "\u2018\u2019\u201c\u201d\u201e";

    /** The tags that YAML assigns to what has none. */
    private static final Set<Tag> IMPLICIT_TAGS =
            Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP, Tag.NULL, Tag.MERGE, Tag.MAP, Tag.SEQ);

    /** Converts an anchored node once, however many aliases refer to it. */
    private final IdentityHashMap<Object, Node> anchored = new IdentityHashMap<>();

    private YamlInput() {}

    /**
     * @param source names the input in messages
     * @throws UsageException with the line and the cause
     */
    static Definitions read(InputStream in, String source) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new UsageException(
                    source + " is larger than " + (BYTES_MAX >> 20) + " MB. Split it into several files.");
        }
        String text = "";
        try {
            text = decode(bytes);
            return DocumentReader.read(new YamlInput().parse(text));
        } catch (InvalidDefinitionsException e) {
            throw new UsageException(source + ": " + e.getMessage() + noBreakSpaceNear(text, e.line()));
        }
    }

    /** One after a colon joins the next line to the value, so YAML reports that line. */
    private static String noBreakSpaceNear(String text, int line) {
        List<String> lines = text.lines().limit(line).toList();
        for (int number = lines.size(); number >= Math.max(1, line - 1); number--) {
            if (lines.get(number - 1).chars().anyMatch(c -> NO_BREAK_SPACES.indexOf(c) >= 0)) {
                return "\nLine " + number + " contains a no-break space; replace it with an ordinary one.";
            }
        }
        return "";
    }

    private static String decode(byte[] bytes) {
        Charset charset = charset(bytes);
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean invalid =
                charset.newDecoder().decode(ByteBuffer.wrap(bytes), text, true).isError();
        String decoded = text.flip().toString();
        if (invalid) {
            throw new InvalidDefinitionsException(
                    lineAfter(decoded), "This is not valid " + charset + "; save the file as UTF-8.");
        }
        return decoded.substring(decoded.indexOf(BYTE_ORDER_MARK) == 0 ? 1 : 0);
    }

    /** As YAML specifies: by the byte-order mark, or else by the zero byte of a first character in ASCII. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return UTF_8;
        }
        if (bytes[0] == 0 || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff)) {
            return UTF_16BE;
        }
        return bytes[1] == 0 || (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe) ? UTF_16LE : UTF_8;
    }

    private static int lineAfter(String start) {
        return (int) (start + ".").lines().count();
    }

    private Node parse(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(BYTES_MAX);
        options.setMaxAliasesForCollections(Integer.MAX_VALUE);
        options.setTagInspector(tag -> true); // No object is constructed, and convert rejects the tag with its line.
        try {
            Iterator<org.yaml.snakeyaml.nodes.Node> documents =
                    new Yaml(options).composeAll(new StringReader(text)).iterator();
            if (!documents.hasNext()) {
                throw new InvalidDefinitionsException(1, "The file is empty, or has only comments.");
            }
            Node document = convert(documents.next());
            while (documents.hasNext()) {
                Node further = convert(documents.next());
                if (!(further instanceof Node.Null)) {
                    throw new InvalidDefinitionsException(
                            further.line(), "A second document starts here; merge its sections into the first.");
                }
            }
            return document;
        } catch (MarkedYAMLException e) {
            throw syntaxError(e);
        } catch (ReaderException e) {
            throw new InvalidDefinitionsException(
                    lineAfter(text.substring(0, Math.max(0, text.indexOf(e.getCodePoint())))),
                    "YAML does not allow the character U+%04X. Write binary data as Base64, in a field such as value_base64."
                            .formatted(e.getCodePoint()));
        } catch (YAMLException e) {
            throw new InvalidDefinitionsException(1, "Invalid YAML: " + e.getMessage());
        }
    }

    private static InvalidDefinitionsException syntaxError(MarkedYAMLException error) {
        Mark at = error.getProblemMark();
        Mark start = error.getContextMark() == null ? at : error.getContextMark();
        String context = error.getContext() == null ? "" : error.getContext();
        String message = context + " " + error.getProblem();
        if (message.contains("alias") || message.contains("anchor")) {
            return new InvalidDefinitionsException(
                    line(start), "YAML reads a value that starts with * or & as an alias or anchor; put it in quotes.");
        }
        if (message.contains("(TAB)")) {
            return new InvalidDefinitionsException(line(at), "YAML does not allow a tab here; indent with spaces.");
        }
        if (message.contains("cannot start any token")) {
            return new InvalidDefinitionsException(
                    line(at), "A value that starts with a character such as @ must be in quotes.");
        }
        // A quote or colon that is missing is noticed only on a later line.
        boolean noticedLater = context.startsWith("while scanning");
        return new InvalidDefinitionsException(
                line(noticedLater ? start : at),
                "Invalid YAML: " + error.getProblem() + (context.isEmpty() ? "" : " " + context)
                        + ". Check the indentation, and put text that contains ': ' in quotes.");
    }

    private static int line(Mark mark) {
        return mark.getLine() + 1;
    }

    private Node convert(org.yaml.snakeyaml.nodes.Node yaml) {
        int line = line(yaml.getStartMark());
        if (yaml.isTwoStepsConstruction()) {
            throw new InvalidDefinitionsException(line, "This value contains an alias of itself.");
        }
        if (!IMPLICIT_TAGS.contains(yaml.getTag())) {
            throw new InvalidDefinitionsException(
                    line,
                    "YAML tags are not supported. Put text that starts with ! in quotes, and write binary data in a field"
                            + " such as value_base64.");
        }
        Node node = anchored.get(yaml);
        if (node == null) {
            node = yaml instanceof MappingNode mapping
                    ? mapping(mapping, line)
                    : yaml instanceof SequenceNode sequence
                            ? new Node.Sequence(
                                    sequence.getValue().stream()
                                            .map(this::convert)
                                            .toList(),
                                    line)
                            : scalar((ScalarNode) yaml, line);
            if (yaml.getAnchor() != null) {
                anchored.put(yaml, node);
            }
        }
        return node;
    }

    private Node mapping(MappingNode yaml, int line) {
        List<Map.Entry<Node.Scalar, Node>> entries = new ArrayList<>();
        for (NodeTuple tuple : yaml.getValue()) {
            Node key = convert(tuple.getKeyNode());
            if (!(key instanceof Node.Scalar name)) {
                throw new InvalidDefinitionsException(
                        key.line(), "A field's name must be text. Put a value that starts with { or [ in quotes.");
            }
            if (tuple.getKeyNode().getTag().equals(Tag.MERGE)) {
                throw new InvalidDefinitionsException(
                        key.line(),
                        "Merge keys (<<) are not supported; use topic_defaults, or an alias of a whole value.");
            }
            entries.add(Map.entry(name, convert(tuple.getValueNode())));
        }
        return new Node.Mapping(entries, line);
    }

    private static Node scalar(ScalarNode yaml, int line) {
        String text = yaml.getValue();
        if (yaml.getTag().equals(Tag.NULL)) {
            return new Node.Null(line);
        }
        // Both come from word processors and web pages, and would silently become part of a name.
        if (yaml.isPlain() && !text.isEmpty()) {
            if (TYPOGRAPHIC_QUOTES.indexOf(text.charAt(0)) >= 0) {
                throw new InvalidDefinitionsException(line, "A value starts with a typographic quote; use ' or \".");
            }
            if (NO_BREAK_SPACES.indexOf(text.charAt(0)) >= 0
                    || NO_BREAK_SPACES.indexOf(text.charAt(text.length() - 1)) >= 0) {
                throw new InvalidDefinitionsException(line, "A name or value starts or ends with an unusual space.");
            }
        }
        return new Node.Scalar(text, line);
    }
}

package io.quorate.cli.output;

import io.quorate.client.Bytes;
import io.quorate.client.Consistency;
import io.quorate.client.Groups;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Writes one JSON value, field by field, in the order of the calls. */
public final class Json {

    private final StringBuilder text = new StringBuilder();

    /** The brackets that will end what is open, the innermost first. */
    private final Deque<Character> ends = new ArrayDeque<>();

    private boolean first = true;

    /** Begins an object that is a list's element, or the whole. */
    public Json object() {
        separate();
        return begin('{', '}');
    }

    /** Begins an object under a name. */
    public Json object(String name) {
        name(name);
        return begin('{', '}');
    }

    /** Begins a list under a name. */
    public Json list(String name) {
        name(name);
        return begin('[', ']');
    }

    /** A text that is a list's element. */
    public Json value(String value) {
        separate();
        quote(value);
        return this;
    }

    /** Ends the innermost object. */
    public Json end() {
        return end('}');
    }

    /** Ends the innermost list. */
    public Json endList() {
        return end(']');
    }

    private Json begin(char bracket, char end) {
        text.append(bracket);
        ends.push(end);
        first = true;
        return this;
    }

    private Json end(char bracket) {
        if (ends.isEmpty() || ends.pop() != bracket) {
            throw new IllegalStateException(bracket + " does not end what is open");
        }
        text.append(bracket);
        first = false;
        return this;
    }

    public Json field(String name, String value) {
        name(name);
        quote(value);
        return this;
    }

    public Json field(String name, long value) {
        name(name);
        text.append(value);
        first = false;
        return this;
    }

    public Json field(String name, boolean value) {
        name(name);
        text.append(value);
        first = false;
        return this;
    }

    public Json field(String name, List<String> values) {
        list(name);
        values.forEach(this::value);
        return endList();
    }

    /** A number with so many decimals. */
    public Json field(String name, double value, int decimals) {
        name(name);
        text.append(String.format(Locale.ROOT, "%." + decimals + "f", value));
        first = false;
        return this;
    }

    /** Bytes, in base64 always and as text if they are text. */
    public Json field(String name, Bytes value) {
        object(name).field("base64", Base64.getEncoder().encodeToString(value.toArray()));
        value.text().ifPresent(words -> field("utf8", words));
        return end();
    }

    /** The header of a response. */
    public Json header(Header header) {
        object("header")
                .field("cluster_id", HexFormat.of().toHexDigits(header.clusterId()))
                .field("node", header.node())
                .field("term", header.term())
                .field("revision", header.revision());
        header.level().ifPresent(level -> field("level", level.toString()));
        header.level().ifPresent(this::staleness);
        group(header.group());
        header.quorum().ifPresent(receipt -> QuorumFormatter.fields(this, receipt));
        return end();
    }

    /** Names a group, unless it is group 1. */
    public Json group(int number) {
        return number == Groups.FIRST ? this : field("group", number);
    }

    private void staleness(Consistency level) {
        if (!(level instanceof Consistency.Bounded(Duration staleness))) return;
        field("staleness_ms", staleness.toMillis());
    }

    /** A key, its value and its history, as fields of the object that is open. */
    public Json fields(KeyValue kv) {
        return field("key", kv.key())
                .field("value", kv.value())
                .field("create_revision", kv.createRevision())
                .field("mod_revision", kv.modRevision())
                .field("version", kv.version())
                .field("lease", kv.lease());
    }

    private void name(String name) {
        separate();
        quote(name);
        text.append(':');
        first = true;
    }

    private void separate() {
        if (!first) text.append(',');
        first = false;
    }

    private void quote(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default -> {
                    if (c < ' ' || (Character.isSurrogate(c) && !isPaired(value, i))) {
                        text.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
                    } else {
                        text.append(c);
                    }
                }
            }
        }
        text.append('"');
        first = false;
    }

    private static boolean isPaired(String value, int i) {
        char c = value.charAt(i);
        if (Character.isHighSurrogate(c)) {
            return i + 1 < value.length() && Character.isLowSurrogate(value.charAt(i + 1));
        }
        return i > 0 && Character.isHighSurrogate(value.charAt(i - 1));
    }

    @Override
    public String toString() {
        return text.toString();
    }
}

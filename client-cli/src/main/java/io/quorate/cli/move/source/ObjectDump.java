package io.quorate.cli.move.source;

import static io.quorate.cli.move.source.ExportMarkers.MORE_VALUES;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import io.quorate.client.Bytes;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the JSON dumps of Quorate, etcd and Consul, which have one object for each key. Both a
 * plain sequence of objects and arrays of objects are accepted, so that a dump still works after
 * being filtered through jq.
 */
final class ObjectDump {

    private static final List<String> OF_QUORATE =
            List.of("key", "key_base64", "value", "value_base64", "ttl_ms", "lease", MORE_VALUES);

    /**
     * The limit on the total size of one key's concurrent values (siblings) in a dump. It is more
     * than any quorum keyspace accepts for a key, so it rejects nothing that could be imported.
     */
    private static final int SIBLING_BYTES_MAX = 8 << 20;

    private static final List<String> OF_ETCD =
            List.of("key", "value", "lease", "create_revision", "mod_revision", "version");
    private static final List<String> OF_ETCD_RESPONSE = List.of("header", "more", "count");
    private static final List<String> OF_CONSUL =
            List.of("key", "value", "flags", "namespace", "partition");

    private final JsonParser json;
    private final DumpFormat format;
    private final Entry.Sink sink;
    private final ExportMarkers frame = new ExportMarkers();

    /**
     * Each key's Consul namespace. This map should fit in memory, because Consul itself holds all
     * these keys in memory.
     */
    private final Map<Bytes, String> consulNamespaces = new HashMap<>();

    /** The current key's values read so far. A quorum keyspace's export has one line per value. */
    private final List<Entry> siblings = new ArrayList<>();

    private long siblingBytes;
    private long etcdKeys;
    private long etcdRevision;
    private boolean etcdHasValues;
    private boolean etcdHasMore;
    private long flagged;

    ObjectDump(JsonParser json, DumpFormat format, Entry.Sink sink) {
        this.json = json;
        this.format = format;
        this.sink = sink;
    }

    /** Reads the dump from the JSON parser's current token on. Returns warnings for the user. */
    List<String> read() throws IOException {
        do {
            if (json.isExpectedStartArrayToken()) {
                while (json.nextToken() != JsonToken.END_ARRAY) object();
            } else {
                object();
            }
        } while (json.nextToken() != null);
        frame.checkEnded(json);
        if (!siblings.isEmpty()) throw valuesAreMissing();
        checkEtcdIsWhole();
        List<String> warnings = new ArrayList<>(frame.warnings());
        if (flagged > 0) {
            warnings.add("Quorate does not keep Consul's flags; keys that have some: " + flagged);
        }
        long namespaces = consulNamespaces.values().stream().distinct().count();
        if (namespaces > 1) warnings.add(namespaces + " namespaces of Consul go into one keyspace");
        return warnings;
    }

    /** The highest etcd revision in the dump so far; 0 if there was none. */
    long etcdRevision() {
        return etcdRevision;
    }

    private void object() throws IOException {
        expectObject();
        var fields = new JsonFields(json);
        boolean hasKvs = false;
        boolean hasHeader = false;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            if (json.nextToken() == JsonToken.START_ARRAY && json.currentName().equals("kvs")) {
                hasKvs = true;
                etcdKvs();
            } else if (json.hasToken(JsonToken.START_OBJECT)
                    && json.currentName().equals("header")) {
                hasHeader = true;
                noteRevision(JsonFields.read(json), "revision");
            } else {
                fields.readField();
            }
        }
        if (hasKvs || hasHeader || fields.has("header")) {
            fields.allowOnly(OF_ETCD_RESPONSE);
            boolean isCountOnly = !hasKvs && !fields.id("count").isEmpty();
            etcdHasMore = isCountOnly || fields.isTrue("more");
        } else if (fields.has("export")) {
            frame.mark(json, fields);
        } else {
            add(entry(fields), fields.isTrue(MORE_VALUES));
        }
    }

    private void noteRevision(JsonFields fields, String name) throws JsonParseException {
        if (fields.id(name).matches("\\d{1,18}"))
            etcdRevision = Math.max(etcdRevision, fields.count(name));
    }

    private void add(Entry value, boolean hasMore) throws IOException {
        if (!siblings.isEmpty() && !siblings.getFirst().key().equals(value.key()))
            throw valuesAreMissing();
        siblings.add(value);
        siblingBytes += Integer.SIZE + value.bytes() - value.key().size();
        if (hasMore && siblingBytes > SIBLING_BYTES_MAX)
            throw error("the key has more values than any keyspace takes");
        if (hasMore) return;
        Entry key = Entry.of(siblings);
        siblings.clear();
        siblingBytes = 0;
        frame.countKey();
        sink.accept(key);
    }

    private JsonParseException valuesAreMissing() {
        return error("a line with 'more_values' is not followed by one with the same key");
    }

    private void expectObject() throws JsonParseException {
        if (json.isExpectedStartObjectToken()) return;
        throw error("expected an object with a key and a value; for Redis, give --format redis");
    }

    private Entry entry(JsonFields fields) throws JsonParseException {
        if (fields.has("Key") && fields.mentions("Value") && fields.mentions("Flags")) {
            throw fields.error(
                    "this is an answer of Consul's HTTP API; run 'consul kv export | kvctl"
                            + " import'");
        }
        if (isOf(DumpFormat.ETCD, fields, "mod_revision")) return ofEtcd(fields);
        if (isOf(DumpFormat.CONSUL, fields, "flags")) return ofConsul(fields);
        return ofQuorate(fields);
    }

    private boolean isOf(DumpFormat candidate, JsonFields fields, String typicalField) {
        return format == candidate || (format == DumpFormat.AUTO && fields.mentions(typicalField));
    }

    private Entry ofQuorate(JsonFields fields) throws JsonParseException {
        fields.allowOnly(OF_QUORATE);
        String lease = frame.leaseName(fields.id("lease"));
        KeyTtl keyTtl =
                fields.has("ttl_ms")
                        ? new KeyTtl.Left(fields.count("ttl_ms"), lease)
                        : untimed(lease);
        return new Entry(fields.bytes("key"), Optional.of(fields.bytes("value")), keyTtl);
    }

    private Entry ofConsul(JsonFields fields) throws JsonParseException {
        fields.allowOnly(OF_CONSUL);
        if (!fields.id("flags").isEmpty()) flagged++;
        Bytes key = fields.bytes("key");
        String namespace = (scope(fields, "partition") + "/" + scope(fields, "namespace")).intern();
        String first = consulNamespaces.computeIfAbsent(key, _ -> namespace);
        if (!first.equals(namespace)) {
            String both = JsonFields.shortened(first) + " and " + JsonFields.shortened(namespace);
            throw error(
                    "this key is in the namespaces "
                            + both
                            + " of Consul; import each into a keyspace of its own, as in 'consul kv"
                            + " export -namespace NAME | kvctl import --keyspace NAME'");
        }
        return new Entry(key, Optional.of(fields.base64("value")), KeyTtl.ENDLESS);
    }

    private static String scope(JsonFields fields, String name) throws JsonParseException {
        return fields.has(name) && !fields.text(name).isEmpty() ? fields.text(name) : "default";
    }

    private void etcdKvs() throws IOException {
        while (json.nextToken() != JsonToken.END_ARRAY) {
            expectObject();
            sink.accept(ofEtcd(JsonFields.read(json)));
        }
    }

    /**
     * Parses one key-value pair of an etcd dump. A missing "value" field means an empty value,
     * because etcdctl omits empty values.
     */
    private Entry ofEtcd(JsonFields fields) throws JsonParseException {
        fields.allowOnly(OF_ETCD);
        etcdKeys++;
        noteRevision(fields, "mod_revision");
        etcdHasValues |= fields.has("value");
        Bytes value = fields.has("value") ? fields.base64("value") : Bytes.EMPTY;
        return new Entry(fields.base64("key"), Optional.of(value), untimed(fields.id("lease")));
    }

    private void checkEtcdIsWhole() throws JsonParseException {
        if (format == DumpFormat.ETCD) return;
        String anyway = "; give --format etcd to import it as it is";
        if (etcdHasMore) {
            throw error("etcd had more keys than the dump, as after --limit" + anyway);
        }
        if (etcdKeys > 0 && !etcdHasValues) {
            throw error("no key has a value, as after --keys-only" + anyway);
        }
    }

    private JsonParseException error(String problem) {
        return new JsonParseException(json, problem);
    }

    private static KeyTtl untimed(String lease) {
        return lease.isEmpty() ? KeyTtl.ENDLESS : new KeyTtl.Unknown(lease);
    }
}

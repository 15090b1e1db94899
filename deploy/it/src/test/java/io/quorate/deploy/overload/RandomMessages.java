package io.quorate.deploy.overload;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Valid messages of any type, as their descriptors say: numbers at the ends of their ranges, fields
 * that are empty or as large as they may be, and much of what answers have shown before, so that
 * requests speak of leases, clients, locks and revisions that there are. Used by one thread.
 *
 * <p>No text that it makes is an address, nor the id of a member: a node is asked to connect to
 * nobody, and the cluster stays as it is.
 */
final class RandomMessages {

    /** What a request may hold in all, so that most get through the frame limit of the server. */
    private static final int BYTES_MAX = 1_100_000;

    private static final int DEPTH_MAX = 7;
    private static final int SEEN_MAX = 64;

    private static final long[] NUMBERS = {
        0,
        1,
        2,
        3,
        100,
        1_000,
        2_000,
        30_000,
        65_536,
        2_000_000,
        Integer.MAX_VALUE,
        1L << 31,
        1L << 53,
        (1L << 62) - 1,
        1L << 62,
        (1L << 62) + 1,
        Long.MAX_VALUE - 1,
        Long.MAX_VALUE,
        Long.MIN_VALUE,
        Long.MIN_VALUE + 1,
        -2,
        -1
    };

    private static final String[] TEXTS = {
        "",
        "default",
        "tenant",
        "tenant2",
        "tenant3",
        "nowhere",
        "a b",
        "Ünïcode",
        "\0",
        "-",
        "..",
        "x".repeat(64),
        "x".repeat(65),
        "x".repeat(70_000)
    };

    private static final int[] SIZES = {
        0, 1, 16, 1_000, 8_191, 8_192, 8_193, 65_536, (1 << 20) + 1, (3 << 19) + 1
    };

    private final RandomGenerator random;
    private final Map<String, List<Object>> seen = new TreeMap<>();
    private int bytesLeft;
    private double fullness;

    RandomMessages(RandomGenerator random) {
        this.random = random;
    }

    /** A message of the same type as a prototype. */
    Message like(Message prototype) {
        bytesLeft = BYTES_MAX;
        fullness = new double[] {0.15, 0.4, 0.8}[random.nextInt(3)];
        return filled(prototype.newBuilderForType(), 1);
    }

    private Message filled(Message.Builder message, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean isLeftOut = random.nextDouble() > fullness || depth > DEPTH_MAX;
            boolean isSet = field.getRealContainingOneof() != null && hasOther(message, field);
            if (isLeftOut || isSet) continue;
            if (!field.isRepeated()) {
                message.setField(field, value(message, field, depth));
                continue;
            }
            int count = random.nextInt(50) == 0 ? 200 : random.nextInt(4);
            for (int i = 0; i < count && bytesLeft > 0; i++) {
                message.addRepeatedField(field, value(message, field, depth));
            }
        }
        return message.build();
    }

    private static boolean hasOther(Message.Builder message, FieldDescriptor field) {
        return message.hasOneof(field.getRealContainingOneof());
    }

    private Object value(Message.Builder in, FieldDescriptor field, int depth) {
        bytesLeft -= 8;
        return switch (field.getJavaType()) {
            case BOOLEAN -> random.nextBoolean();
            case INT -> (int) number(field);
            case LONG -> number(field);
            case FLOAT -> (float) number(field);
            case DOUBLE -> (double) number(field);
            case STRING -> text();
            case BYTE_STRING -> bytes(field);
            case ENUM -> oneOf(field);
            case MESSAGE -> filled(in.newBuilderForField(field), depth + 1);
        };
    }

    private long number(FieldDescriptor field) {
        return switch (random.nextInt(4)) {
            case 0 -> random.nextInt(4);
            case 1 -> NUMBERS[random.nextInt(NUMBERS.length)];
            case 2 -> random.nextInt(5_000);
            default -> remembered(field) instanceof Number number ? number.longValue() : 1;
        };
    }

    private String text() {
        String text = TEXTS[random.nextInt(random.nextInt(3) == 0 ? TEXTS.length : 4)];
        bytesLeft -= text.length();
        return text;
    }

    private ByteString bytes(FieldDescriptor field) {
        return switch (random.nextInt(8)) {
            case 0 -> {
                int size = SIZES[random.nextInt(SIZES.length)];
                if (size > bytesLeft) yield ByteString.EMPTY;
                bytesLeft -= size;
                byte[] bytes = new byte[size];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            case 1, 2, 3 ->
                    remembered(field) instanceof ByteString known ? known : ByteString.EMPTY;
            default -> ByteString.copyFromUtf8("k" + random.nextInt(10));
        };
    }

    private EnumValueDescriptor oneOf(FieldDescriptor field) {
        var type = field.getEnumType();
        if (random.nextInt(20) == 0) return type.findValueByNumberCreatingIfUnknown(77);
        return type.getValues().get(random.nextInt(type.getValues().size()));
    }

    private Object remembered(FieldDescriptor field) {
        List<Object> known = seen.getOrDefault(field.getName(), List.of());
        return known.isEmpty() ? field : known.get(random.nextInt(known.size()));
    }

    /** Takes note of what an answer says, by the names of its fields. */
    void remember(Message response) {
        response.getAllFields()
                .forEach((field, value) -> {
                    if (field.isRepeated()) {
                        for (Object each : (List<?>) value) remember(field, each);
                    } else {
                        remember(field, value);
                    }
                });
    }

    private void remember(FieldDescriptor field, Object value) {
        if (value instanceof Message message) {
            remember(message);
            return;
        }
        boolean isLarge = value instanceof ByteString bytes && bytes.size() > 10_000;
        if (isLarge) return;
        List<Object> known = seen.computeIfAbsent(field.getName(), _ -> new ArrayList<>());
        if (known.size() < SEEN_MAX) known.add(value);
        else known.set(random.nextInt(SEEN_MAX), value);
    }
}

package io.quorate.cli.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.client.Bytes;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Field;
import io.quorate.client.Compare.Relation;
import io.quorate.client.Keys;
import io.quorate.client.MultiTxn;
import io.quorate.client.RangeQuery;
import io.quorate.client.RangeQuery.Direction;
import io.quorate.client.RangeQuery.SortBy;
import io.quorate.client.Txn;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class TxnParserTest {

    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");

    @Test
    void readsSectionsOverLines() throws TxnParser.SyntaxException {
        Txn expected =
                Txn.when(
                                Compare.number(Keys.of(A), Field.VERSION, Relation.GREATER, 2),
                                Compare.value(Keys.of(B), Relation.NOT_EQUAL, Bytes.utf8("x y")))
                        .then(Txn.put(A, Bytes.utf8("1")), Txn.read(Keys.of(B)))
                        .otherwise(Txn.delete(Keys.prefix(Bytes.utf8("tmp/"))));
        assertEquals(
                expected,
                TxnParser.read(
                        """
                        # a comment
                        if
                          version(a) > 2
                          value(b) != 'x y'   # another
                        then
                          put a 1
                          get b
                        else
                          delete --prefix tmp/
                        """));
    }

    @Test
    void readsOneLine() throws TxnParser.SyntaxException {
        assertEquals(
                Txn.when(Compare.absent(A), Compare.exists(B))
                        .then(Txn.put(A, B))
                        .otherwise(Txn.read(Keys.between(A, B)), Txn.delete(Keys.between(A, B))),
                TxnParser.read(
                        "if absent(a); exists(b); then put a b; else range a b; delete a b"));
    }

    @Test
    void beginsAListWithItsWordWhereverItStands() throws TxnParser.SyntaxException {
        assertEquals(
                Txn.when(Compare.absent(A))
                        .then(Txn.put(A, B), Txn.put(B, Bytes.utf8("then")))
                        .otherwise(Txn.read(Keys.of(A))),
                TxnParser.read("if absent(a) then put a b; put b 'then' else get a"));
    }

    @Test
    void doesWhatHasNoCondition() throws TxnParser.SyntaxException {
        assertEquals(Txn.when().then(Txn.put(A, B)), TxnParser.read("put a b"));
        assertEquals(Txn.when(), TxnParser.read(" \n# nothing\n;;"));
    }

    /** The first put would depend on a compare that stands after it. */
    @Test
    void refusesACompareAfterAnOperation() throws TxnParser.SyntaxException {
        unreadable(
                "line 1: 'if' comes too late: the order is if, then, else",
                "put audit x; if absent(owner) then put owner me");
        assertEquals(
                Txn.when().then(Txn.put(A, B), Txn.put(B, A)),
                TxnParser.read("put a b; then put b a"));
    }

    @Test
    void attachesWhatIsPutToALease() throws TxnParser.SyntaxException {
        assertEquals(Txn.when().then(Txn.put(A, B, 17)), TxnParser.read("put --lease 17 a b"));
        assertEquals(
                Txn.when().then(Txn.put(Bytes.utf8("--lease"), B)),
                TxnParser.read("put --lease b"));
    }

    @Test
    void readsARangeInAnotherOrder() throws TxnParser.SyntaxException {
        RangeQuery whole = RangeQuery.prefix(A).limitedTo(3);
        assertEquals(
                Txn.when()
                        .then(
                                Txn.read(whole.sortedBy(SortBy.MOD_REVISION, Direction.DESCENDING)),
                                Txn.read(RangeQuery.between(Bytes.utf8("--limit"), B))),
                TxnParser.read(
                        "range --limit 3 --sort-by mod --order desc --prefix a; range --limit b"));
        unreadable("line 1: 'range' takes 2 words after its options, not 1", "range a");
        unreadable("line 1: 'range' takes 2 words after its options, not 3", "range a b c");
        unreadable("line 1: 'up' is not one of asc, desc", "range --order up a b");
        unreadable(
                "line 1: 'size' is not one of key, version, create, mod, value",
                "range --sort-by size a b");
    }

    @Test
    void takesSignsAsTheyAreOutsideOfCompares() throws TxnParser.SyntaxException {
        assertEquals(
                Txn.when(Compare.holds(A, Bytes.utf8("=")))
                        .then(Txn.put(Bytes.utf8("f(x)=1"), Bytes.utf8("a#b"))),
                TxnParser.read("if value(a)='='\nthen put f(x)=1 a#b"));
    }

    /** Without them, two callers who claim {@code job()} would both find {@code job} absent. */
    @Test
    void keepsParenthesesThatBelongToAKey() throws TxnParser.SyntaxException {
        Bytes job = Bytes.utf8("job()");
        assertEquals(
                Txn.when(Compare.absent(job)).then(Txn.put(job, A)),
                TxnParser.read("if absent(job()) then put job() a"));
        assertEquals(
                Txn.when(Compare.holds(Bytes.utf8("f(g(x))y"), job), Compare.holds(A, B))
                        .then(Txn.put(A, B)),
                TxnParser.read("if value(f(g(x))y) = job(); (value (a) = (b)) then put a b"));
        String why = "line 1: put '...' around a key or value with such a ( or )";
        unreadable(why, "if absent(a)) then put a) b");
        unreadable(why, "if absent((a)) then put (a) b");
    }

    @Test
    void readsEveryByteBetweenQuotes() throws TxnParser.SyntaxException {
        Bytes value = Bytes.wrap(new byte[] {'"', '\\', '\n', '\r', '\t', (byte) 0xFF, 0, ';'});
        assertEquals(
                Txn.when().then(Txn.put(A, value)),
                TxnParser.read("put a \"\\\"\\\\\\n\\r\\t\\xff\\x00;\""));
        assertEquals(Txn.when().then(Txn.put(A, Bytes.EMPTY)), TxnParser.read("put a ''"));
    }

    @Test
    void saysWhichLineCannotBeRead() {
        unreadable("line 2: 'set' is not one of put, get, delete, range", "put a b\nset a b");
        unreadable("line 1: 'put' takes 2 words after it, not 1", "put a");
        unreadable("line 1: a ' is not closed", "put a 'b");
        unreadable("line 1: a \" is not closed", "put a \"b\nc");
        unreadable("line 1: unknown escape \\q", "put a \"\\q\"");
        unreadable("line 1: \\x is not followed by two hexadecimal digits", "put a \"\\xg0\"");
        unreadable(
                "line 3: 'if' comes too late: the order is if, then, else",
                "then\nput a b\nif absent(a)");
        unreadable(
                "line 1: '>=' is not one of = != < >: write the compare as value(KEY) = OPERAND",
                "if value(a) '>=' 1");
        unreadable("line 1: 'x' is not a number", "if version(a) = x");
        unreadable("line 1: write the compare as value(KEY) = OPERAND", "if value(a) then put a b");
        unreadable(
                "line 1: 'put' was not expected after 'a': quote words with spaces, and write"
                        + " several as absent(KEY); absent(KEY)",
                "if absent(a) put a b");
        unreadable(
                "line 1: '==' is not one of = != < >: write the compare as value(KEY) = OPERAND",
                "if value(a) == 1 then put a b");
        unreadable(
                "line 1: 'and' was not expected after '1': quote words with spaces, and write"
                        + " several as value(KEY) = OPERAND; value(KEY) = OPERAND",
                "if value(a) = 1 and value(b) = 2 then put a b");
        unreadable(
                "line 1: 'put' was not expected after 'b,': quote words with spaces, and write"
                        + " several as put KEY VALUE; put KEY VALUE",
                "put a b, put c d");
        unreadable("line 1: '-1' is negative", "if mod(a) = -1");
        unreadable(
                "line 1: 'ttl' is not one of value, version, create, mod, lease, exists, absent",
                "if ttl(a) = 1");
    }

    private static void unreadable(String why, String text) {
        var found = assertThrows(TxnParser.SyntaxException.class, () -> TxnParser.read(text));
        assertEquals(why, found.getMessage());
    }

    @Test
    void readsPartsAndLeavesAKeyNamedInAlone() throws TxnParser.SyntaxException {
        assertEquals(
                Optional.of(
                        MultiTxn.in("x", Txn.when(Compare.absent(A)).then(Txn.put(A, B)))
                                .and("y", Txn.when().then(Txn.read(Keys.of(B))))),
                TxnParser.readParts("in x: if absent(a) then put a b\n in y: get b"));
        assertEquals(Optional.empty(), TxnParser.readParts("put in x:"));
    }

    @Test
    void refusesPartsThatAreUnnamedEmptyOrHaveAnElse() {
        for (String text :
                List.of(
                        "put a b; in x: get a",
                        "in x get a",
                        "in x:; in y: get a",
                        "in x: if exists(a) then get a else get b"))
            assertThrows(TxnParser.SyntaxException.class, () -> TxnParser.readParts(text), text);
    }
}

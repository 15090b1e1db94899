package io.quorate.core.state.mvcc;

import io.quorate.core.Bytes;
import io.quorate.core.SplitMix64;

import java.util.function.Consumer;

/**
 * An interval tree that finds the key spans that contain a key. It is a treap sorted by span start,
 * in which each node knows the highest end in its subtree (Cormen et al., chapter 17). Adding or
 * removing a span takes logarithmic time, and so does a search that finds nothing. The caller gives
 * each span a unique number. Its hash is the treap priority, so the tree's shape is deterministic.
 */
public final class IntervalTree<T> {

    private static final class Node<T> {
        final KeySpan span;
        final long number;
        final T value;
        final long priority;
        Bytes furthest;
        Node<T> left;
        Node<T> right;

        Node(KeySpan span, long number, T value) {
            this.span = span;
            this.number = number;
            this.value = value;
            this.priority = SplitMix64.mix(number);
            this.furthest = span.to();
        }

        int compareTo(KeySpan other, long otherNumber) {
            int byStart = span.from().compareTo(other.from());
            return byStart != 0 ? byStart : Long.compare(number, otherNumber);
        }

        void updateFurthest() {
            furthest = span.to();
            if (left != null && left.furthest.compareTo(furthest) > 0) furthest = left.furthest;
            if (right != null && right.furthest.compareTo(furthest) > 0) furthest = right.furthest;
        }
    }

    private Node<T> root;
    private long visited;

    /** Adds a span under a unique number, which {@link #remove} needs. */
    public void add(KeySpan span, long number, T value) {
        root = added(root, new Node<>(span, number, value));
    }

    private Node<T> added(Node<T> at, Node<T> fresh) {
        if (at == null) return fresh;
        if (at.compareTo(fresh.span, fresh.number) > 0) {
            at.left = added(at.left, fresh);
            if (at.left.priority > at.priority) return rotatedRight(at);
        } else {
            at.right = added(at.right, fresh);
            if (at.right.priority > at.priority) return rotatedLeft(at);
        }
        at.updateFurthest();
        return at;
    }

    /** Removes a span that was added. */
    public void remove(KeySpan span, long number) {
        root = removed(root, span, number);
    }

    private Node<T> removed(Node<T> at, KeySpan span, long number) {
        if (at == null) return null;
        int order = at.compareTo(span, number);
        if (order == 0) return merged(at.left, at.right);
        if (order > 0) at.left = removed(at.left, span, number);
        else at.right = removed(at.right, span, number);
        at.updateFurthest();
        return at;
    }

    private Node<T> merged(Node<T> left, Node<T> right) {
        if (left == null) return right;
        if (right == null) return left;
        if (left.priority > right.priority) {
            left.right = merged(left.right, right);
            left.updateFurthest();
            return left;
        }
        right.left = merged(left, right.left);
        right.updateFurthest();
        return right;
    }

    private Node<T> rotatedRight(Node<T> at) {
        Node<T> up = at.left;
        at.left = up.right;
        up.right = at;
        at.updateFurthest();
        up.updateFurthest();
        return up;
    }

    private Node<T> rotatedLeft(Node<T> at) {
        Node<T> up = at.right;
        at.right = up.left;
        up.left = at;
        at.updateFurthest();
        up.updateFurthest();
        return up;
    }

    /** Finds the values of all spans that contain a key. {@code row} is the key as stored. */
    public void find(Bytes row, Consumer<T> found) {
        find(root, row, found);
    }

    private void find(Node<T> at, Bytes row, Consumer<T> found) {
        if (at == null) return;
        visited++;
        if (at.furthest.compareTo(row) <= 0) return;
        find(at.left, row, found);
        if (at.span.from().compareTo(row) > 0) return;
        if (at.span.contains(row)) found.accept(at.value);
        find(at.right, row, found);
    }

    /** Whether any span has a key in common with this one. */
    public boolean overlaps(KeySpan span) {
        Node<T> at = root;
        while (at != null && !at.span.overlaps(span)) {
            boolean reachesIt = at.left != null && at.left.furthest.compareTo(span.from()) > 0;
            at = reachesIt ? at.left : at.right;
        }
        return at != null;
    }

    public boolean isEmpty() {
        return root == null;
    }

    /** How many nodes all searches have visited. */
    public long visited() {
        return visited;
    }
}

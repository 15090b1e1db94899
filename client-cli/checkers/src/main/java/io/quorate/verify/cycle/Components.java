package io.quorate.verify.cycle;

import io.quorate.verify.cycle.Dependency.Kind;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Finds the strongly connected components of the dependency graph with Tarjan's algorithm (1972),
 * without recursion. Every cycle lies within one component.
 */
final class Components {

    private static final int NEW = -1;

    private final Graph graph;
    private final Set<Kind> kinds;
    private final int[] index;
    private final int[] low;
    private final boolean[] isOnStack;
    private final Deque<Integer> stack = new ArrayDeque<>();
    private final Deque<Frame> frames = new ArrayDeque<>();
    private final List<List<Integer>> found = new ArrayList<>();
    private int counter;

    /** A stack frame in place of a recursive call: a transaction, and its edges left to visit. */
    private record Frame(int number, Iterator<Dependency> edges) {}

    private Components(Graph graph, Set<Kind> kinds) {
        this.graph = graph;
        this.kinds = kinds;
        index = new int[graph.size()];
        low = new int[graph.size()];
        isOnStack = new boolean[graph.size()];
        Arrays.fill(index, NEW);
    }

    /** The strongly connected components of two or more transactions, over edges of these kinds. */
    static List<List<Integer>> of(Graph graph, Set<Kind> kinds) {
        Components components = new Components(graph, kinds);
        for (int i = 0; i < graph.size(); i++) {
            if (components.index[i] == NEW) components.visit(i);
        }
        return components.found;
    }

    private void visit(int root) {
        enter(root);
        while (!frames.isEmpty()) {
            Frame frame = frames.peek();
            if (frame.edges.hasNext()) {
                int to = frame.edges.next().to();
                if (index[to] == NEW) enter(to);
                else if (isOnStack[to]) low[frame.number] = Math.min(low[frame.number], index[to]);
                continue;
            }
            frames.pop();
            if (!frames.isEmpty()) {
                int parent = frames.peek().number;
                low[parent] = Math.min(low[parent], low[frame.number]);
            }
            if (low[frame.number] == index[frame.number]) leave(frame.number);
        }
    }

    private void enter(int number) {
        index[number] = counter;
        low[number] = counter;
        counter++;
        stack.push(number);
        isOnStack[number] = true;
        frames.push(new Frame(number, graph.from(number, kinds).iterator()));
    }

    private void leave(int root) {
        List<Integer> component = new ArrayList<>();
        int number;
        do {
            number = stack.pop();
            isOnStack[number] = false;
            component.add(number);
        } while (number != root);
        if (component.size() > 1) found.add(component);
    }
}

package io.quorate.architecture;

import com.tngtech.archunit.lang.ArchRule;

import java.util.List;

/**
 * An architecture rule, with test classes that break it to show that the rule works.
 *
 * @param name what the rule demands
 * @param rule what checks it
 * @param offenders each breaks the rule by itself
 */
record ArchitectureRule(String name, ArchRule rule, List<Class<?>> offenders) {

    static ArchitectureRule of(String name, ArchRule rule, Class<?>... offenders) {
        return new ArchitectureRule(name, rule.allowEmptyShould(true), List.of(offenders));
    }

    @Override
    public String toString() {
        return name;
    }
}

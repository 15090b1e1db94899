package io.quorate.simulation.node;

import io.quorate.core.NodeId;
import io.quorate.core.engine.Effect;
import io.quorate.core.engine.Engine;
import io.quorate.core.engine.EngineStatus;
import io.quorate.core.engine.EngineView;
import io.quorate.core.engine.Input;
import io.quorate.simulation.SoleSurvivorPhase;
import io.quorate.simulation.check.Invariants;
import io.quorate.simulation.check.PromotionCheck;
import io.quorate.simulation.world.RollingUpgrade;
import io.quorate.simulation.world.World;

import java.util.List;
import java.util.function.Consumer;

/** An engine whose inputs and effects are observed before they are carried out. */
final class ObservedEngine implements Engine {

    private final Engine engine;
    private final Consumer<Input> inputs;
    private final Consumer<Effect> watcher;

    private ObservedEngine(Engine engine, Consumer<Input> inputs, Consumer<Effect> effects) {
        this.engine = engine;
        this.inputs = inputs;
        this.watcher = effects;
    }

    /** One that the invariants watch, unless its node lost a disk and is no witness of anything. */
    static Engine of(SimulatedHost host, World world, NodeId id, Engine engine) {
        if (host.ties().isSecond()) return engine;
        if (host.survival().isPresent()) {
            SoleSurvivorPhase survival = host.survival().get();
            return new ObservedEngine(
                    engine, _ -> {}, effect -> survival.effect(world.group(), effect));
        }
        if (host.promoted().isPresent()) {
            PromotionCheck check = host.promoted().get();
            return new ObservedEngine(
                    engine, _ -> {}, effect -> check.effect(host, world.group(), id, effect));
        }
        Invariants invariants = world.invariants();
        return new ObservedEngine(
                engine,
                input -> {
                    invariants.input(host.index(), engine, input);
                    if (input instanceof Input.Propose propose) {
                        RollingUpgrade.proposes(engine.view(), propose, world);
                    }
                },
                effect -> invariants.effect(host.index(), engine, effect));
    }

    @Override
    public long wakeNanos() {
        return engine.wakeNanos();
    }

    @Override
    public EngineView view() {
        return engine.view();
    }

    @Override
    public EngineStatus status() {
        return engine.status();
    }

    @Override
    public List<Effect> step(long nowNanos, Input input) {
        inputs.accept(input);
        List<Effect> effects = engine.step(nowNanos, input);
        for (int i = 0; i < effects.size(); i++) watcher.accept(effects.get(i));
        return effects;
    }
}

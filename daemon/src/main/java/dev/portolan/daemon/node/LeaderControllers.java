package dev.portolan.daemon.node;

import com.google.common.base.Ticker;

import dev.portolan.api.controller.ApiControllers;
import dev.portolan.api.kube.http.ApiHttpHandler;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.compat.kubefed.sync.KubeFedController;
import dev.portolan.config.PortolanConfig;
import dev.portolan.controller.Controller;
import dev.portolan.dns.names.GlobalNameStatusController;
import dev.portolan.integrations.alerts.AlertController;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.rebalance.RebalancePreview;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.controller.ReplicationControllers;
import dev.portolan.scheduler.loop.rebalancing.RebalanceController;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The leader's controllers that reach only the store, the API and the members' objects. The daemon
 * and the simulation of the federation both run this list.
 *
 * @param ticker the monotonic clock
 * @param requests runs the requests that a reconciler sends to several members at once
 */
public record LeaderControllers(
        ReplicationControllers.Ports volumes,
        PlanCommitter committer,
        RebalancePreview moves,
        ApiHttpHandler.Router api,
        Supplier<KindRegistry> kinds,
        RandomGenerator random,
        Ticker ticker,
        ExecutorService requests) {

    public List<Controller<?>> create(
            ReplicationOptions replication, PortolanConfig.Alerts alerts) {
        ResourceStore store = volumes.store();
        EventSink events = volumes.events();
        InstantSource clock = volumes.clock();
        List<Controller<?>> controllers =
                new ArrayList<>(ReplicationControllers.of(volumes, replication, ticker, requests));
        controllers.add(GlobalNameStatusController.of(clock));
        controllers.add(RebalanceController.of(store, committer, events, moves, clock));
        controllers.addAll(ApiControllers.of(store, api, kinds, events, clock, random));
        controllers.add(KubeFedController.of(store, api, kinds, events, clock));
        controllers.add(AlertController.of(store, events, clock, alerts.maxMembersPercent()));
        return controllers;
    }
}

package org.consulkv.cli;

import org.consulkv.cli.acl.AclCommands;
import org.consulkv.cli.acl.TranslateRules;
import org.consulkv.cli.activity.Activity;
import org.consulkv.cli.agent.AgentInfo;
import org.consulkv.cli.agent.AgentRuntime;
import org.consulkv.cli.agent.ForceLeave;
import org.consulkv.cli.agent.Join;
import org.consulkv.cli.agent.Leave;
import org.consulkv.cli.agent.Members;
import org.consulkv.cli.agent.Monitor;
import org.consulkv.cli.agent.Reload;
import org.consulkv.cli.agent.Restart;
import org.consulkv.cli.agent.Validate;
import org.consulkv.cli.agent.Version;
import org.consulkv.cli.alert.AlertSetup;
import org.consulkv.cli.alert.SendTestAlert;
import org.consulkv.cli.catalog.CatalogDatacenters;
import org.consulkv.cli.catalog.CatalogNodes;
import org.consulkv.cli.catalog.CatalogService;
import org.consulkv.cli.catalog.CatalogServices;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.ProgramVersion;
import org.consulkv.cli.completion.CompletionInstall;
import org.consulkv.cli.completion.CompletionScript;
import org.consulkv.cli.completion.Shell;
import org.consulkv.cli.context.ContextAdd;
import org.consulkv.cli.context.ContextList;
import org.consulkv.cli.context.ContextRemove;
import org.consulkv.cli.context.ContextUse;
import org.consulkv.cli.coordinate.Rtt;
import org.consulkv.cli.debug.Debug;
import org.consulkv.cli.demo.Demo;
import org.consulkv.cli.demo.DemoFault;
import org.consulkv.cli.demo.DemoServe;
import org.consulkv.cli.doctor.Doctor;
import org.consulkv.cli.event.Event;
import org.consulkv.cli.excluded.ExcludedCommands;
import org.consulkv.cli.health.Health;
import org.consulkv.cli.keyring.Keygen;
import org.consulkv.cli.keyring.Keyring;
import org.consulkv.cli.kv.KvBind;
import org.consulkv.cli.kv.KvCopy;
import org.consulkv.cli.kv.KvDelete;
import org.consulkv.cli.kv.KvDiff;
import org.consulkv.cli.kv.KvEdit;
import org.consulkv.cli.kv.KvExport;
import org.consulkv.cli.kv.KvGet;
import org.consulkv.cli.kv.KvHealth;
import org.consulkv.cli.kv.KvHeartbeat;
import org.consulkv.cli.kv.KvHistory;
import org.consulkv.cli.kv.KvImport;
import org.consulkv.cli.kv.KvLocks;
import org.consulkv.cli.kv.KvLs;
import org.consulkv.cli.kv.KvPurge;
import org.consulkv.cli.kv.KvPut;
import org.consulkv.cli.kv.KvRenew;
import org.consulkv.cli.kv.KvRollback;
import org.consulkv.cli.kv.KvSync;
import org.consulkv.cli.kv.KvUnbind;
import org.consulkv.cli.kv.KvWatch;
import org.consulkv.cli.lock.Lock;
import org.consulkv.cli.operator.AutopilotGetConfig;
import org.consulkv.cli.operator.AutopilotSetConfig;
import org.consulkv.cli.operator.AutopilotState;
import org.consulkv.cli.operator.LimitDelete;
import org.consulkv.cli.operator.LimitList;
import org.consulkv.cli.operator.LimitSet;
import org.consulkv.cli.operator.RaftListPeers;
import org.consulkv.cli.operator.RaftRecover;
import org.consulkv.cli.operator.RaftRemovePeer;
import org.consulkv.cli.operator.RaftTransferLeader;
import org.consulkv.cli.operator.Top;
import org.consulkv.cli.operator.UpgradeFinalize;
import org.consulkv.cli.operator.UpgradeStatus;
import org.consulkv.cli.operator.UsageInstances;
import org.consulkv.cli.secure.SecureInit;
import org.consulkv.cli.services.Maint;
import org.consulkv.cli.services.ServicesDeregister;
import org.consulkv.cli.services.ServicesRegister;
import org.consulkv.cli.services.ServicesRun;
import org.consulkv.cli.snapshot.SnapshotDecode;
import org.consulkv.cli.snapshot.SnapshotInspect;
import org.consulkv.cli.snapshot.SnapshotRestore;
import org.consulkv.cli.snapshot.SnapshotSave;
import org.consulkv.cli.tls.TlsCaCreate;
import org.consulkv.cli.tls.TlsCertCreate;
import org.consulkv.cli.troubleshoot.TroubleshootPorts;
import org.consulkv.cli.watch.Watch;
import org.jspecify.annotations.Nullable;

/// Creates every command but `agent`. Java loads the classes of all of them when it verifies this
/// one, so an agent must not use it.
record CommandFactory(ProgramVersion version, AgentRuntime agent) {
  /// @param name one of [CommandTable#names] that is in no extension
  @Nullable Command create(String name) {
    return switch (name) {
      case "activity" -> new Activity();
      case "force-leave" -> new ForceLeave();
      case "health" -> new Health();
      case "info" -> new AgentInfo();
      case "join" -> new Join();
      case "keygen" -> new Keygen();
      case "secure init" -> new SecureInit(agent);
      case "kv bind" -> new KvBind();
      case "kv delete" -> new KvDelete();
      case "kv cp" -> new KvCopy(false);
      case "kv mv" -> new KvCopy(true);
      case "kv diff" -> new KvDiff();
      case "kv edit" -> new KvEdit();
      case "kv export" -> new KvExport(agent.stateReader());
      case "kv get" -> new KvGet();
      case "kv health" -> new KvHealth();
      case "kv heartbeat" -> new KvHeartbeat();
      case "kv history" -> new KvHistory();
      case "kv import" -> new KvImport();
      case "kv locks" -> new KvLocks();
      case "kv ls" -> new KvLs();
      case "kv put" -> new KvPut();
      case "kv purge" -> new KvPurge();
      case "kv renew" -> new KvRenew();
      case "kv rollback" -> new KvRollback();
      case "kv sync" -> new KvSync();
      case "kv unbind" -> new KvUnbind();
      case "kv watch" -> new KvWatch();
      case "leave" -> new Leave();
      case "members" -> new Members();
      case "monitor" -> new Monitor();
      case "operator raft list-peers" -> new RaftListPeers();
      case "operator raft recover" -> new RaftRecover(agent.stoppedServer());
      case "operator raft remove-peer" -> new RaftRemovePeer();
      case "operator raft transfer-leader" -> new RaftTransferLeader();
      case "alert setup" -> new AlertSetup();
      case "alert test" -> new SendTestAlert();
      case "reload" -> new Reload();
      case "restart" -> new Restart();
      case "snapshot decode" -> new SnapshotDecode(agent.stateReader());
      case "snapshot inspect" -> new SnapshotInspect(agent.stateReader());

      case "snapshot restore" -> new SnapshotRestore(agent.stateReader());
      case "snapshot save" -> new SnapshotSave();
      case "validate" -> new Validate(agent);
      case "version" -> new Version(version);
      case "debug" -> new Debug();
      case "doctor" -> new Doctor();
      case "watch" -> new Watch();
      default -> other(name);
    };
  }

  private @Nullable Command other(String name) {
    return switch (name) {
      case "catalog datacenters" -> new CatalogDatacenters();
      case "catalog nodes" -> new CatalogNodes();
      case "catalog service" -> new CatalogService();
      case "catalog services" -> new CatalogServices();
      case "completion bash" -> new CompletionScript(Shell.BASH);
      case "completion zsh" -> new CompletionScript(Shell.ZSH);
      case "completion install" -> new CompletionInstall(true);
      case "completion uninstall" -> new CompletionInstall(false);

      case "demo" -> new Demo();
      case "demo kill" -> new DemoFault("kill");
      case "demo restart" -> new DemoFault("restart");
      case "demo serve" -> new DemoServe();
      case "event" -> new Event();
      case "keyring" -> new Keyring();
      case "lock" -> new Lock();
      case "maint" -> new Maint();

      case "operator autopilot get-config" -> new AutopilotGetConfig();
      case "operator autopilot set-config" -> new AutopilotSetConfig();
      case "operator autopilot state" -> new AutopilotState();
      case "operator limit delete" -> new LimitDelete();
      case "operator limit list" -> new LimitList();
      case "operator limit set" -> new LimitSet();
      case "operator top" -> new Top();
      case "operator upgrade finalize" -> new UpgradeFinalize();
      case "operator upgrade status" -> new UpgradeStatus();
      case "operator usage instances" -> new UsageInstances();
      case "context add" -> new ContextAdd();
      case "context list" -> new ContextList();
      case "context remove" -> new ContextRemove();
      case "context use" -> new ContextUse();
      case "rtt" -> new Rtt();
      case "services run" -> new ServicesRun();
      case "services deregister" -> new ServicesDeregister(agent.serviceFiles());
      case "services register" -> new ServicesRegister(agent.serviceFiles());
      case "tls ca create" -> new TlsCaCreate();
      case "tls cert create" -> new TlsCertCreate();
      case "troubleshoot ports" -> new TroubleshootPorts();

      case "acl translate-rules" -> new TranslateRules(agent::translateRules);

      default ->
          name.startsWith("acl ")
              ? AclCommands.find(name, agent.hclReader())
              : ExcludedCommands.find(name);
    };
  }
}

/** What the members of a local cluster run with: chosen as it is created, seen and changed afterwards. */
export default {
  options: {
    title: 'Options', heading: 'What the members run with', caption: 'Options of the cluster', machine: 'Pairs, locks, queues and counters behind client sessions',
    columns: { option: 'Option', inForce: 'In force', change: 'How it changes' }, default: 'default', usual: 'default {value}', next: '{value} from the next start', units: { entries: 'entries', bytes: 'KiB' },
    ways: { index: 'Quorum', lease: 'Lease' }, on: 'On', off: 'Off', nobody: 'Nobody', preferred: '{name}, choice {place}', range: '{from} to {to}',
    names: {
      protocol: 'Protocol', machine: 'State machine', reads: 'Reads', forwarding: 'Forwarding', prefer: 'Preferred leaders', tentative: 'Tentative execution', snapshotAfterEntries: 'Snapshot after', inflightBytesMax: 'Unconfirmed entries', snapshotAfterBytes: 'Snapshot also after', trailingEntries: 'Kept after a snapshot',
      electionTimeout: 'Election timeout', timeoutUnit: 'Unit of view-change timeouts', heartbeat: 'Heartbeat', checkpointInterval: 'Checkpoint interval', signedCommands: 'Signed commands',
    },
    hints: {
      index: 'The leader asks a quorum before it answers a linearizable read.',
      lease: 'The leader answers alone while its lease holds. This trusts the members’ clocks to the bound in docs/protocols.',
      forwarding: 'Members that do not lead pass commands and reads on to the one that does.',
      prefer: 'Choose members in order: the first leads where it can, the others stand for election later. After a start of the cluster leadership is handed to it. One that comes back does not take over at once: leadership stays where it is until the next election or hand-over.',
      tentative: 'Replicas execute what is prepared before it is committed. A client believes it once a quorum says the same in one view.',
      snapshotAfterEntries: 'A snapshot is taken each time the log has grown by this much; a tenth of that, at most 10,000 entries, stays in the log after the snapshot.',
      inflightBytesMax: 'The leader sends a member at most this much before the member confirms it, and one message more. Choose less for slow links: heartbeats wait for what was sent before them.',
    },
    changes: { rolling: 'One member at a time.', stopped: 'While the cluster is stopped.', fixed: 'Fixed.' },
    why: {
      protocol: 'Chosen when the cluster is created: each protocol has a log of its own.', machine: 'The same behind every protocol.',
      reads: 'A lease rests on a promise of the voters: all members change together.',
      prefer: 'It delays when members stand for election, no more; after the change leadership is handed to the first choice.',
      tentative: 'Each replica decides for itself; clients count both kinds of answers.', forwarding: 'Members may differ in it for a while.', snapshotAfterEntries: 'Each member takes its own snapshots.',
      inflightBytesMax: 'Only the leader’s own value counts.', snapshotAfterBytes: 'Bounds the disk and the memory of a node.', trailingEntries: 'A tenth of “Snapshot after”, at most 10,000.',
      electionTimeout: 'The same for all: leases and elections are measured by it.', heartbeat: 'The same for all: about a third of the shortest election timeout.',
      timeoutUnit: 'The same for all replicas.', checkpointInterval: 'Replicas agree on where checkpoints lie; it follows from their number.',
      signedCommands: 'Clients share a key made with the cluster: a replica cannot invent what they ask. On in every new cluster.',
    },
    unknown: { stopped: 'No process runs', 'not-reported': 'The members do not say', past: 'Not recorded; events tell when options changed' },
    change: 'Change…', goOn: 'Go on…', outdated: 'With older values: {names}.',
    dialog: {
      title: 'Change the options of {cluster}', goOnTitle: 'Go on with the change of {cluster}', text: 'The new values hold for every start from now on.', confirm: 'Change the options', goOn: 'Go on',
      held: 'Changes only while the cluster is stopped, for all members together.', plan: 'What will happen', same: 'Choose other values to see what would happen.', from: '{from} → {to}',
      stopped: 'Nothing is restarted. The values hold from the next start.', rolling: 'Members are restarted one at a time, the next only once the one before has caught up:',
      leads: 'hands leadership on first; writes pause for a moment', later: 'Down now, with the new values once started: {names}.',
      meanwhile: 'while a member restarts', failed: 'The options were not changed', begun: 'The new options were accepted', remembered: 'The options were changed',
    },
  },
  operations: {
    label: 'Change under way', progress: '{done} of {all} members are done.', cancel: 'Cancel', cancelFailed: 'The change was not cancelled',
    phases: { running: '{what}.', cancelling: '{what}: stops after the current member.', done: '{what}: done', cancelled: '{what}: cancelled', failed: '{what}: stopped' },
    kinds: {
      options: 'Changing the options', upgrade: 'Upgrading the members', replace: 'Replacing {old} with {name}', add: 'Adding a node', remove: 'Removing a member', promote: 'Promoting a learner',
      refill: 'Refilling a damaged member', recover: 'Recovering without the majority', 'restart-terms': 'Restarting the terms', interrupted: 'A change that was interrupted',
    },
    steps: { waiting: 'waiting', 'awaiting-member': 'not running; waiting for it', 'awaiting-quorum': 'waiting until the cluster can spare it', 'handing-over': 'handing over leadership', restarting: 'restarting', 'catching-up': 'catching up', changing: 'taking over', removing: 'being removed', done: 'done', later: 'down', failed: 'stopped here' },
  },
}

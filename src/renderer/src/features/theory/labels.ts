import { t } from '#core/base'

export const THEORY_FAULT_LABELS = {
  leader: t`The leader crashes`,
  majority: t`A majority crashes`,
  all: t`All members are cut off`,
}

export const THEORY_QUESTIONS = {
  'five-sets': t`What is a distributed system made of?`,
  'adaptive-systems': t`Can a timeout tune itself?`,
  'anomaly-detection': t`Which member behaves unlike the others?`,
  asynchronous: t`Is a silent node dead, or only slow?`,
  'byzantine-faults': t`What if a node lies?`,
  cap: t`What must you give up when the network splits?`,
  'causal-consistency': t`Can a reply appear before its question?`,
  'chain-replication': t`What if writes pass from node to node?`,
  connections: t`How do you know that a link works?`,
  'consistent-hashing': t`How many keys move when the cluster grows?`,
  'crash-faults': t`How many nodes may crash?`,
  'edge-computing': t`What survives while a site is offline?`,
  events: t`Does every change leave a trace?`,
  'eventual-consistency': t`Do the copies eventually agree?`,
  'health-issues': t`How is a fault noticed?`,
  messages: t`What do nodes tell each other?`,
  metrics: t`Where do the numbers come from?`,
  'multi-primary': t`Who wins when two nodes write the same key?`,
  'network-faults': t`What happens when links fail?`,
  'node-life': t`How does a node fail and come back?`,
  orchestration: t`Can you restart every node without an outage?`,
  paxos: t`How do competing nodes agree on one value?`,
  pbft: t`Can nodes agree despite a liar?`,
  'primary-and-backups': t`Does a failover lose writes?`,
  quantum: t`What would quantum networks change?`,
  'quorum-replication': t`How many replicas does a read need?`,
  raft: t`How do nodes choose one leader?`,
  'read-your-writes': t`Will you see what you just wrote?`,
  saga: t`How is half-finished work undone?`,
  serverless: t`What runs when events come in a burst?`,
  'service-discovery': t`How do clients find a live server?`,
  'service-mesh': t`Who may call whom?`,
  'state-machine-replication': t`Why do replicas stay identical?`,
  'strong-consistency': t`Can many copies act as one?`,
  synchronous: t`When can you trust a timeout?`,
  'three-phase-commit': t`Can a commit finish without its coordinator?`,
  'two-phase-commit': t`How do all nodes commit, or none at all?`,
}

export const RESULT_FILTER_LABELS = { all: t`All`, notRun: t`Not run`, toLookAt: t`Needs review` }

/** All scenarios. A new one is a file in `scenarios/`, a line here, and a link in docs/internals/theory.md. */
import type { Scenario } from './scenario'
import adaptiveSystems from './scenarios/adaptive-systems'
import anomalyDetection from './scenarios/anomaly-detection'
import asynchronous from './scenarios/asynchronous'
import byzantineFaults from './scenarios/byzantine-faults'
import cap from './scenarios/cap'
import causalConsistency from './scenarios/causal-consistency'
import chainReplication from './scenarios/chain-replication'
import connections from './scenarios/connections'
import consistentHashing from './scenarios/consistent-hashing'
import crashFaults from './scenarios/crash-faults'
import edgeComputing from './scenarios/edge-computing'
import events from './scenarios/events'
import eventualConsistency from './scenarios/eventual-consistency'
import fiveSets from './scenarios/five-sets'
import healthIssues from './scenarios/health-issues'
import messages from './scenarios/messages'
import metrics from './scenarios/metrics'
import multiPrimary from './scenarios/multi-primary'
import networkFaults from './scenarios/network-faults'
import nodeLife from './scenarios/node-life'
import orchestration from './scenarios/orchestration'
import paxos from './scenarios/paxos'
import pbft from './scenarios/pbft'
import primaryAndBackups from './scenarios/primary-and-backups'
import quantum from './scenarios/quantum'
import quorumReplication from './scenarios/quorum-replication'
import raft from './scenarios/raft'
import readYourWrites from './scenarios/read-your-writes'
import saga from './scenarios/saga'
import serverless from './scenarios/serverless'
import serviceDiscovery from './scenarios/service-discovery'
import serviceMesh from './scenarios/service-mesh'
import stateMachineReplication from './scenarios/state-machine-replication'
import strongConsistency from './scenarios/strong-consistency'
import synchronous from './scenarios/synchronous'
import threePhaseCommit from './scenarios/three-phase-commit'
import twoPhaseCommit from './scenarios/two-phase-commit'

/** Ordered by statement number. */
export const SCENARIOS: readonly Scenario[] = [
  fiveSets,
  nodeLife,
  connections,
  messages,
  events,
  metrics,
  healthIssues,
  orchestration,
  serverless,
  cap,
  synchronous,
  asynchronous,
  crashFaults,
  byzantineFaults,
  networkFaults,
  paxos,
  raft,
  stateMachineReplication,
  strongConsistency,
  eventualConsistency,
  causalConsistency,
  readYourWrites,
  pbft,
  primaryAndBackups,
  multiPrimary,
  chainReplication,
  quorumReplication,
  consistentHashing,
  twoPhaseCommit,
  threePhaseCommit,
  saga,
  serviceDiscovery,
  serviceMesh,
  adaptiveSystems,
  anomalyDetection,
  edgeComputing,
  quantum,
].sort((one, other) => one.number - other.number)

export const scenarioOf = (id: string): Scenario | null => SCENARIOS.find((scenario) => scenario.id === id) ?? null

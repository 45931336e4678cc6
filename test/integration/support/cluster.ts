import path from 'node:path'
import { onTestFinished } from 'vitest'
import type { NodeStart, SigningKeys } from '#contract/agent'
import type { ProtocolOptions } from '#managed/core/protocols'
import type { ProtocolName } from '#managed/core/machine'
import { isUnknown, type NodeObservation } from '#core/observation'
import { CLIENT_KEY_FILE, generateSigningKeys, SIGNING_KEY_FILE, type PublicKeys } from '#console/managed/credentials'
import { commandSigner, readPrivateKey, type SignCommand } from '#managed/runtime/signer'
import { built } from './built'
import { makeClusterFolders, ProcessCluster, type ClusterPlan } from './agent-process'
import { temporaryFolder } from './folders'
import { freePorts } from './ports'
import { until } from './until'

export interface TestClusterOptions {
  readonly agentEntry?: string
  readonly folder?: string
  readonly protocol?: ProtocolName
  readonly options?: ProtocolOptions
  readonly timing?: NodeStart['timing']
  /** PBFT. Left out: they are, as in every new cluster. */
  readonly areCommandsSigned?: boolean
}

const CLUSTER_ID = 'test-cluster'

/** A running cluster for the test that runs, in a folder of its own; its processes end with the test. */
export async function testCluster(
  size: number,
  {
    agentEntry = built.agentEntry,
    folder = temporaryFolder(),
    protocol = 'raft',
    options = {},
    timing,
    areCommandsSigned = true,
  }: TestClusterOptions = {},
): Promise<ProcessCluster> {
  const ports = await freePorts(size)
  const members = ports.map((port, index) => ({ nodeId: `n${index + 1}`, host: '127.0.0.1', port }))
  const { home, folders } = await makeClusterFolders(folder, CLUSTER_ID, members)
  const made = protocol === 'pbft' ? await generateSigningKeys(home, folders) : null
  if (made !== null && !made.ok) throw new Error(made.error.message)
  const keys = made === null ? {} : keysIn(home.path(), made.value, areCommandsSigned)
  const plan: ClusterPlan = {
    clusterId: CLUSTER_ID,
    folder,
    members,
    protocol,
    options,
    ...(timing === undefined ? {} : { timing }),
    directoryOf: (nodeId) => path.join(folder, CLUSTER_ID, nodeId),
    ...keys,
  }
  const cluster = new ProcessCluster(agentEntry, plan)
  onTestFinished(() => cluster.killAll())
  await cluster.startAll()
  return cluster
}

function keysIn(
  home: string,
  { publicKeys, clientKey }: PublicKeys,
  areCommandsSigned: boolean,
): Pick<ClusterPlan, 'keys' | 'signCommand'> {
  const keys = (nodeId: string): SigningKeys => ({
    privateKeyFile: path.join(home, nodeId, SIGNING_KEY_FILE),
    publicKeys,
    ...(areCommandsSigned ? { clientKey } : {}),
  })
  return areCommandsSigned ? { keys, signCommand: signerIn(path.join(home, CLIENT_KEY_FILE)) } : { keys }
}

export function signerIn(file: string): SignCommand {
  const key = readPrivateKey(file)
  if (!key.ok) throw new Error(key.error.message)
  return commandSigner(key.value)
}

export interface Reign {
  readonly nodeId: string
  readonly term: number
}

export function reignOf(observation: NodeObservation): {
  readonly role: string
  readonly term: number
  readonly leaderId: string | null
} {
  const [group] = observation.groups
  if (group === undefined || isUnknown(group.role) || isUnknown(group.leaderId))
    throw new Error('a node knows its own role')
  // A new Paxos member has no ballot until the first prepare reaches it.
  if (isUnknown(group.fence) && group.role === 'leader') throw new Error('a leader knows its epoch')
  return { role: group.role, term: isUnknown(group.fence) ? 0 : Number(group.fence.value), leaderId: group.leaderId }
}

export function leaderAmong(observations: readonly NodeObservation[], afterTerm = -1): Reign | undefined {
  const reigns = observations.map((each) => ({ nodeId: each.nodeId, ...reignOf(each) }))
  return reigns
    .filter(({ role, term }) => (role === 'leader' || role === 'primary') && term > afterTerm)
    .sort((a, b) => b.term - a.term)[0]
}

export const waitForLeader = (
  cluster: ProcessCluster,
  afterTerm = -1,
  except: readonly string[] = [],
): Promise<Reign> =>
  until(`a leader after term ${afterTerm}`, 30_000, async () =>
    leaderAmong(await cluster.observeAll(except), afterTerm),
  )

/** SSH hosts: their list, the connection trace of each, and the prompts that a connection shows to the user. */
import * as v from 'valibot'
import type { Failure } from '#core/base'
import type { HostFigures } from '#core/host'
import type { ExpectedMember, MemberLocation } from '#core/observation'
import { addressHostOf, isLeaderless, leads, type ClusterDerivation } from '#core/observe'
import { ADMIN_VIEW, call, notForwarded, stream, visibleEntries, type Sees } from './define'
import { clusterId, nodeId } from './fields'
import { marked } from './marks'
import { serviceSchema, SERVICES_MAX, type Service } from './operation-settings'
import type { SshConnectionStep } from './ssh-connection'

/** A host of an SSH configuration, resolved without connecting. */
export interface KnownHost {
  readonly name: string
  /** Empty, like the next two, if the configuration of this host cannot be used. */
  readonly user: string
  readonly address: string
  readonly port: number
  /** Jump hosts, nearest first. */
  readonly via: readonly string[]
}

/** A host on which members run, or through which clusters are observed. */
export interface UsedHost extends KnownHost {
  /** The SSH configuration that defines it. Default: the user's own. */
  readonly sshConfig?: string
  readonly runs: readonly {
    readonly clusterId: string
    /** Empty if the cluster is only observed through the host. */
    readonly members: readonly string[]
  }[]
  /** `ssh2` or `ssh`; null if the host is not connected. */
  readonly transport: string | null
  /** When it last responded; null if it has not since this console started. */
  readonly heardAtMs: number | null
  /** Its latest metrics; null if it has reported none. */
  readonly figures: HostFigures | null
}

/** How often hosts are polled for metrics. */
export const HOST_POLL_INTERVAL_MS = 5_000
export const HOST_UNREACHABLE_AFTER_MS = 3 * HOST_POLL_INTERVAL_MS

/** The cluster id under which history stores host metrics, with each host as a member. */
export const HOSTS_HISTORY_ID = 'hosts'

/**
 * The steps of the latest connection attempt to a host. A successful final `channel` step means that Quorate can work
 * there.
 */
export interface HostConnectionTrace {
  readonly name: string
  readonly steps: readonly SshConnectionStep<string>[]
}

/** A command that an SSH configuration runs on the console's machine. */
export interface HostCommand {
  readonly option: 'Match exec' | 'ProxyCommand' | 'KnownHostsCommand' | 'LocalCommand' | 'exec'
  /** The command as written in the file, with tokens such as `%h`, so that one approval covers every host. */
  readonly text: string
  readonly file: string
  /** 1-based. */
  readonly line: number
}

/** A prompt for the user. Text from a host or its server is untrusted, and never markup. */
export type HostPrompt =
  /** The key of an unknown host. To trust it, the answer repeats the fingerprint. */
  | {
      readonly kind: 'new-key'
      readonly id: string
      readonly host: string
      readonly user: string
      readonly address: string
      readonly port: number
      readonly via: readonly string[]
      /** As SSH names it: `ssh-ed25519`. */
      readonly type: string
      /** `SHA256:` and 43 characters. */
      readonly fingerprint: string
      /** The file to which the key will be added. */
      readonly file: string
    }
  | {
      readonly kind: 'password' | 'passphrase' | 'answer'
      readonly id: string
      readonly host: string
      /** The user and address, the key file, or the server's own prompt. */
      readonly text: string
      readonly isVisible: boolean
      /** True if the previous answer was rejected. */
      readonly isRepeated: boolean
      /** The answer is saved, and unlocking the saved passwords gives it. */
      readonly isLocked?: true
    }
  /** Any answer except null allows the commands from now on. */
  | { readonly kind: 'commands'; readonly id: string; readonly host: string; readonly commands: readonly HostCommand[] }
  /** A security key is waiting to be touched. The prompt closes by itself; an answer only hides it. */
  | { readonly kind: 'touch'; readonly id: string; readonly host: string; readonly text: string }

const RESPONSE_CHARACTERS_MAX = 4_096
const hostText = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024))
/** A path on the console's machine. */
const sshConfig = v.exactOptional(hostText)

const visibleHosts = (hosts: readonly UsedHost[], sees: Sees): readonly UsedHost[] =>
  hosts.map((host) => ({ ...host, runs: visibleEntries(host.runs, sees) })).filter(({ runs }) => runs.length > 0)

export const hostsContract = notForwarded({
  'hosts.list': call<readonly KnownHost[]>('admin', ADMIN_VIEW)(v.object({ sshConfig: marked(sshConfig, 'local') }), [
    'config-unreadable',
  ]),
  /** Publishes the connection trace of every host that this console has tried to reach. */
  'hosts.watch': stream<readonly HostConnectionTrace[]>('read', { scope: () => [] })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
  /** Publishes all hosts in use, whenever one of them reports. */
  'hosts.used': stream<readonly UsedHost[]>('read', { scope: visibleHosts })(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
  /** Reconnects immediately. `hosts.watch` reports the progress. */
  // Its `sshConfig` only identifies a host that is in use.
  'hosts.retry': call<null>('operate', { scope: 'console' })(
    v.object({ name: marked(hostText, 'audited'), sshConfig: marked(sshConfig, 'text') }),
    [],
  ),
  /** Publishes all pending prompts, oldest first. While no window is subscribed, every prompt is declined. */
  'hosts.questions': stream<readonly HostPrompt[]>('admin', ADMIN_VIEW)(v.object({}), {
    policy: 'coalesce',
    itemsMax: 1,
  }),
  /**
   * The first answer wins; null declines. `keep`: save it in the system's secret store, if there is one, until a host
   * rejects it.
   */
  'hosts.answer': call<null>('admin', { scope: 'console' })(
    v.object({
      questionId: marked(v.string(), 'text'),
      answer: v.nullable(marked(v.pipe(v.string(), v.maxLength(RESPONSE_CHARACTERS_MAX)), 'secret')),
      keep: v.exactOptional(v.boolean()),
    }),
    [],
  ),
})

/** A member on its host, whether or not Quorate has access to that. */
export interface MemberOnHost {
  readonly clusterId: string
  readonly nodeId: string
  readonly name: string
  readonly host: string
  readonly address: string | null
  readonly zone: string | null
  readonly hasAccess: boolean
  readonly isLeader: boolean
  readonly state: 'up' | 'down' | 'stopped' | 'unknown'
  /** Neither the console nor the other members can reach its host. */
  readonly isHostUnreachable?: true
  /** Its host's metrics, while they are current. */
  readonly figures?: HostFigures
}

/** Leaves out the members whose host is unknown. */
export function hostedMembersOf(
  derivation: ClusterDerivation,
  members: readonly ExpectedMember[],
  locate: (member: ExpectedMember) => MemberLocation,
  hasAccess: (nodeId: string) => boolean,
): MemberOnHost[] {
  const [{ clusterId, topology }, hasLeaders] = [derivation, !isLeaderless(derivation)]
  const nodes = new Map(topology.nodes.map((node) => [node.id, node]))
  return members.flatMap((member) => {
    const [{ id, name, endpoint }, { host, zone = null }, node] = [member, locate(member), nodes.get(member.id)]
    const seen =
      node === undefined || node.isUnobserved || (node.stale && ['ok', 'tunnel-down'].includes(node.reachability))
        ? 'unknown'
        : node.reachability
    const isUnknown = seen === 'unknown' || seen === 'auth-failed'
    const state = isUnknown ? 'unknown' : seen === 'ok' ? 'up' : seen === 'stopped' ? seen : 'down'
    const isLeader = state === 'up' && hasLeaders && node !== undefined && leads(node)
    const address = addressHostOf(endpoint) ?? null
    return host
      ? {
          clusterId,
          nodeId: id,
          name: name || id,
          host,
          address,
          zone,
          hasAccess: hasAccess(id),
          isLeader,
          state,
          ...(node?.unreachableHost && { isHostUnreachable: true }),
        }
      : []
  })
}

export interface HostSuggestion extends Pick<Service, 'sshConfig'> {
  readonly nodeId: string
  readonly name: string
  readonly endpoint: string
  /** Empty if none matches. */
  readonly host: string
  /** The member already has this host. */
  readonly isApproved: boolean
}

export interface ServiceProposal {
  readonly nodeId: string
  /** Null if the host cannot be reached, or does not run the member. */
  readonly service: Service | null
  readonly problems: readonly Failure[]
}

/** The user may have to compare host keys, and enter passwords. */
export const DETECT_TIMEOUT_MS = 300_000

const approvedHost = marked(v.object({ nodeId, ...v.pick(serviceSchema, ['host', 'sshConfig']).entries }), 'local')

export const hostAccessContract = notForwarded({
  'hosts.members': call<readonly MemberOnHost[]>('read', { scope: visibleEntries })(v.object({}), []),
  /** Connects to no host. */
  'hosts.suggest': call<readonly HostSuggestion[]>('admin', ADMIN_VIEW)(
    v.object({ clusterId, sshConfig: marked(sshConfig, 'local') }),
    ['config-unreadable'],
  ),
  /** Connects to these hosts, and changes nothing. `operations.setServices` saves the result. */
  'hosts.detect': call<readonly ServiceProposal[]>('admin', { scope: 'console' })(
    v.object({ clusterId, members: v.pipe(v.array(approvedHost), v.maxLength(SERVICES_MAX)) }),
    [],
    DETECT_TIMEOUT_MS,
  ),
})

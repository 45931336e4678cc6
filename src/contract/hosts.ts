/**
 * Other machines, as SSH knows them: which there are, what happened on the way to each, and what a connection asks a
 * person.
 */
import * as v from 'valibot'
import type { HostFigures } from '../core/host'
import { call, stream } from './define'
import type { ReachStep } from './reach'

/** A host of an SSH configuration, resolved without connecting. */
export interface KnownHost {
  readonly name: string
  /** Empty, like the next two, if the configuration of this host cannot be used. */
  readonly user: string
  readonly address: string
  readonly port: number
  /** Jump hosts from near to far. */
  readonly via: readonly string[]
}

/** A host that clusters of this console run on, or are observed through. */
export interface UsedHost extends KnownHost {
  /** The SSH configuration that knows it; left out: the user's own. */
  readonly sshConfig?: string
  readonly runs: readonly {
    readonly clusterId: string
    /** None: the cluster is only observed through the host. */
    readonly members: readonly string[]
  }[]
  /** `ssh2` or `ssh`; null if the host is not connected. */
  readonly transport: string | null
  /** Null: it has not been heard since this console began. */
  readonly heardAtMs: number | null
  /** What it said last; null if it has said nothing. */
  readonly figures: HostFigures | null
}

/** Hosts are asked this often what they are doing. */
export const HOST_ASKED_EVERY_MS = 5_000
export const HOST_SILENT_AFTER_MS = 3 * HOST_ASKED_EVERY_MS

/** Under this name history keeps what hosts say, as if they were the members of one cluster. */
export const HOSTS_HISTORY = 'hosts'

/** The last way to a host that was tried, step by step. A good last step `channel` means that Quorate works there. */
export interface HostWay {
  readonly name: string
  readonly steps: readonly ReachStep<string>[]
}

/** A command that an SSH configuration runs on the console's machine. */
export interface HostCommand {
  readonly option: 'Match exec' | 'ProxyCommand' | 'KnownHostsCommand' | 'LocalCommand'
  /** As the file has it, with tokens such as `%h`: one answer of the user holds for every host. */
  readonly text: string
  readonly file: string
  /** Counted from 1. */
  readonly line: number
}

/** What comes from a host or its server is text from outside, never markup. */
export type HostQuestion =
  /** The key of a host that was never seen. The answer that trusts it repeats the fingerprint. */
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
      /** Where the key will be written down. */
      readonly file: string
    }
  | {
      readonly kind: 'password' | 'passphrase' | 'answer'
      readonly id: string
      readonly host: string
      /** User and address, the file of the key, or the server's own words. */
      readonly text: string
      readonly isVisible: boolean
      /** The answer before was not accepted. */
      readonly isRepeated: boolean
    }
  /** Every answer but null allows them, from now on. */
  | { readonly kind: 'commands'; readonly id: string; readonly host: string; readonly commands: readonly HostCommand[] }
  /** A security key waits to be touched. The question goes away by itself; an answer only hides it. */
  | { readonly kind: 'touch'; readonly id: string; readonly host: string; readonly text: string }

const ANSWER_CHARACTERS_MAX = 4_096
const hostText = v.pipe(v.string(), v.minLength(1), v.maxLength(1_024))
/** A path on the console's machine. */
const sshConfig = v.exactOptional(hostText)

export const hostsContract = {
  'hosts.list': call<readonly KnownHost[]>()(v.object({ sshConfig }), ['config-unreadable']),
  /** Every host that this console has tried to reach. */
  'hosts.watch': stream<readonly HostWay[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
  /** Every host in use, whenever one of them has said something. */
  'hosts.used': stream<readonly UsedHost[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
  /** Connects at once. `hosts.watch` tells how that goes. */
  'hosts.retry': call<null>()(v.object({ name: hostText, sshConfig }), []),
  /** All questions that wait for an answer, the oldest first. While no window listens, every answer is no. */
  'hosts.questions': stream<readonly HostQuestion[]>()(v.object({}), { policy: 'coalesce', itemsMax: 1 }),
  /**
   * The first answer counts. Null: no. `keep`: the system's secret store remembers it, if there is one, until a host
   * does not accept it.
   */
  'hosts.answer': call<null>()(
    v.object({
      questionId: v.string(),
      answer: v.nullable(v.pipe(v.string(), v.maxLength(ANSWER_CHARACTERS_MAX))),
      keep: v.exactOptional(v.boolean()),
    }),
    [],
  ),
} as const

/**
 * Vetoes with high availability. A command never passes through etcd, so each server shares a fingerprint of the vetoes
 * that were added to it, and a server without the same function refuses the operations that one guards.
 */
import { createHash } from 'node:crypto'
import * as v from 'valibot'
import type { CommonErrorCode } from '#contract/define'
import { FUNCTION_LIMITS, functionName, vetoTriggersOf, type MissingVeto } from '#contract/functions'
import { VERB_IDS, type Explanation } from '#contract/plans'
import { commandLine } from '#contract/receivers'
import { bySurface, fail, isSameName, joined, nameKey, t, type Result } from '#core/base'
import type { Ha } from '../platform/ha'
import { defineCollection, type Collection } from '../platform/resources'
import type { Notices } from '../platform/system'
import type { Definitions } from './definitions'
import type { Definition } from './resource'

const NOTICE = 'notice.veto-missing'
const SERVERS_MAX = 10

const label = v.pipe(v.string(), v.maxLength(8_192))
const vetoSchema = v.object({
  id: label,
  /** The identity and the name of the server that has the function. */
  owner: label,
  server: label,
  name: functionName,
  fingerprint: label,
  /** Names of declared clusters, and verbs. Null: all. */
  clusters: v.nullable(v.array(label)),
  operations: v.nullable(v.array(label)),
})
type Veto = v.InferOutput<typeof vetoSchema>

export const vetoCollection = defineCollection<Veto>({
  kind: 'veto',
  stored: { file: 'vetoes', entry: vetoSchema },
  key: ({ id }) => id,
  countMax: SERVERS_MAX * FUNCTION_LIMITS.functionsMax,
  sharing: 'all-servers',
  onDetach: 'keep',
})

export interface VetoesPorts {
  readonly sharedVetoes: Collection<Veto>
  readonly ha: Pick<Ha, 'identity' | 'status' | 'nameOf'>
  readonly clusters: () => readonly { readonly id: string }[]
  readonly notices: Pick<Notices, 'raise' | 'withdraw'>
}

/** Covers what decides a verdict. Of a secret only the name counts, since each server has its own source for it. */
function fingerprintOf(definition: Definition): string {
  const { name, command, host, env = {} } = definition
  const variables = Object.entries(env).map(([key, value]) => (typeof value === 'string' ? `${key}=${value}` : key))
  const parts = [nameKey(name), command, host, variables.sort(), vetoTriggersOf(definition)]
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex')
}

const forgetCommand = ({ name, server }: MissingVeto): string =>
  commandLine(['quorate', 'function', 'remove', name, '--of-server', server])

export function explainMissing(vetoes: readonly MissingVeto[]): Explanation {
  const commands = vetoes.map(forgetCommand).join('; ')
  return {
    message: joined(
      ...vetoes.map(
        ({ name, server }) =>
          t`The function ${name} on the server ${server} may veto this operation, but here it is missing, disabled or different.`,
      ),
    ),
    advice: t`Add the same function on this server, or remove it from the other server. If that server no longer exists, an admin can run: ${commands}`,
  }
}

export class Vetoes {
  readonly #ports: VetoesPorts
  readonly #definitions: Definitions
  #noticeIds: readonly string[] = []

  constructor(ports: VetoesPorts, definitions: Definitions) {
    this.#ports = ports
    this.#definitions = definitions
  }

  /** The other servers' vetoes that this one cannot ask: of one operation, or else of any. */
  missing(operation?: { readonly clusterId: string; readonly verb: string }): MissingVeto[] {
    const { ha, clusters } = this.#ports
    const isMissing = (veto: Veto): boolean => {
      const verbs = (operation ? [operation.verb] : VERB_IDS).filter((verb) => veto.operations?.includes(verb) ?? true)
      const clusterIds = (operation ? [operation.clusterId] : clusters().map(({ id }) => id)).filter((id) => {
        const name = ha.nameOf(id)
        return name !== null && (veto.clusters?.some((each) => isSameName(each, name)) ?? true)
      })
      if (verbs.length === 0 || clusterIds.length === 0) return false
      const own = this.#definitions.enabled().find(({ name }) => isSameName(name, veto.name))
      return (
        own === undefined ||
        fingerprintOf(own) !== veto.fingerprint ||
        verbs.some((verb) => own.operations?.includes(verb) === false) ||
        clusterIds.some((id) => !this.#definitions.covers(own, id))
      )
    }
    return this.#foreign().flatMap((veto) => (isMissing(veto) ? { name: veto.name, server: veto.server } : []))
  }

  /** Shares this server's vetoes as they are now, whenever they were stored, and announces the missing ones. */
  reconcile(): Result<null> | undefined {
    const { ha, sharedVetoes, notices } = this.#ports
    const missing = new Map(this.missing().map((each) => [`${NOTICE}:${each.name}:${each.server}`, each]))
    for (const id of this.#noticeIds) if (!missing.has(id)) notices.withdraw(id)
    for (const [id, veto] of missing)
      if (!this.#noticeIds.includes(id))
        notices.raise(id, 'warning', NOTICE, { ...veto, command: forgetCommand(veto) }, false)
    this.#noticeIds = [...missing.keys()]
    const [owner, server] = [ha.identity(), ha.status()?.name]
    if (owner === null || server === undefined) return undefined
    return sharedVetoes.update(() => [...this.#foreign(), ...this.#own(owner, server)])
  }

  /** Drops the veto of a server that is gone. If that server returns, it shares the veto again. */
  forget({ name, server }: MissingVeto): Result<null, CommonErrorCode> {
    const found = this.#foreign().filter((each) => isSameName(each.name, name) && each.server === server)
    if (found.length === 0)
      return fail(
        'not-found',
        t`No other server named ${server} has a veto function named ${name}.`,
        bySurface('`quorate function list` names those that are missing here.', ''),
      )
    if (this.#ports.ha.status()?.peers?.some((peer) => peer.name === server))
      return fail(
        'invalid-input',
        t`The server ${server} is running.`,
        t`Remove or disable the function on that server.`,
      )
    return this.#ports.sharedVetoes.remove(...found)
  }

  #foreign(): Veto[] {
    const { ha, sharedVetoes } = this.#ports
    return sharedVetoes.all().filter(({ owner }) => ha.status() !== null && owner !== ha.identity())
  }

  /** Leaves out the declared ones: all servers have the same file. */
  #own(owner: string, server: string): Veto[] {
    const [{ ha, clusters: all }, definitions] = [this.#ports, this.#definitions]
    return definitions.enabled().flatMap((each) => {
      if (vetoTriggersOf(each).length === 0 || definitions.isDeclared(each)) return []
      const { name, operations = null } = each
      const clusters = definitions.covers(each, null)
        ? null
        : all().flatMap(({ id }) => (definitions.covers(each, id) ? (ha.nameOf(id) ?? []) : []))
      const veto = {
        id: `${owner} ${name}`,
        owner,
        server,
        name,
        fingerprint: fingerprintOf(each),
        clusters,
        operations,
      }
      return clusters?.length === 0 ? [] : veto
    })
  }
}

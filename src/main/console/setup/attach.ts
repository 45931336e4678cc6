/** Attaches a candidate, unless it is attached already. */
import type { PasswordFiles, Target } from '#contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { ok, type Result } from '#core/base'
import { addressHostOf } from '#core/observe'
import { engineOf } from '../engines'
import { identityOf, networkOf } from '../engines/attach/cluster-identity'
import type { Trial } from './routes'
import type { Candidate, Step } from './session'

/** Returns the attached cluster that has a member at one of these targets. */
export function attachedAt({ engines, clusters }: Step, targets: readonly Target[]): string | undefined {
  return clusters.registry.list().find(({ id, kind }) => {
    const record = engines.engines.attachment(id)?.record
    if (record === undefined) return false
    const { via, addresses } = identityOf(record)
    return targets.some(
      (each) =>
        each.engine === kind && networkOf(each) === via && each.endpoints.some((one) => addresses.includes(one)),
    )
  })?.id
}

export function attachedCandidate({ engines, clusters }: Step, clusterId: string): Candidate[] {
  const engine = engines.engineOf(clusterId)
  const name = clusters.registry.get(clusterId)?.name ?? ''
  return engine === null ? [] : [{ id: name, label: `${engine.name} ${name}`, engine, name, servers: [], clusterId }]
}

export function freeName({ clusters: { registry } }: Step, wanted: string): string {
  const stem = wanted.slice(0, CLUSTER_NAME_CHARACTERS_MAX - 4)
  let name = stem
  for (let number = 2; registry.nameTaken(name); number += 1) name = `${stem}-${number}`
  return name
}

/** Lists every member, so that the exported address works while the first is down. */
export function withAllMembers({ target, responding }: Trial): Target {
  // A listed address is trusted with passwords.
  if (engineOf(target)?.hasUntrustedMembers) return target
  const others = responding.filter((each) => addressHostOf(each))
  return { ...target, endpoints: [...new Set([...target.endpoints, ...others])].slice(0, 64) }
}

interface Attaching {
  readonly name: string
  readonly target: Target
  readonly held?: string
  readonly allowDown?: true
  readonly passwordFiles?: PasswordFiles
}

/** Returns the cluster's id. */
export async function attach(step: Step, input: Attaching): Promise<Result<string>> {
  const known = attachedAt(step, [input.target])
  if (known !== undefined) return ok(known)
  const attached = await step.call('engines.attach', input)
  if (!attached.ok) return attached
  step.session.attached.add(attached.value.id)
  return ok(attached.value.id)
}

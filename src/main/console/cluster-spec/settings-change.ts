/** A change to the settings of one cluster. All that waits or asks comes first, and then all is written in one step. */
import type { ClusterInfo } from '#contract/clusters'
import { invalidFields } from '#contract/failure'
import type { NewLogin } from '#contract/operation-settings'
import { fail, ok, t, textOf, type Result, type Translations } from '#core/base'
import type { ExpectedMember } from '#core/observation'
import { isMapping } from '#main/config/keys'
import { ruleEntries, ruleResource } from '../alerting/health/rule-resource'
import type { AttachedCluster } from '../engines'
import type { Modules } from '../modules'
import { operationSettingsCollection, type StoredSettings } from '../operations/settings'
import type { ChangeContext, Collection } from '../platform/resources'
import { passwordFileOf } from '../platform/stored-secret'
import { storedSecretOf, withSealed, type SecretHolder } from '../platform/stored-secret/held'
import { canaryCollection } from '../engines/canary'
import { dependencyCollection } from '../engines/dependencies'
import { membersNamed, placementCollection } from '../clusters/placement'
import { prometheusCollection } from '../engines/prometheus'
import { testLogin, unverified } from './login-test'
import type { ClusterSpec } from './schema'
import { memberIds, type AttachedSettings } from './spec'

export interface SettingsRequest extends ChangeContext {
  readonly cluster: Pick<ClusterInfo, 'id' | 'name'>
  /** Only the keys in `changes` count. */
  readonly spec: ClusterSpec
  readonly before: AttachedSettings | undefined
  /** Gets a note for each login that could not be verified. */
  readonly notes: Translations[]
}

/** The file that a secret is read from, unless `changes` replaces the secret under one of these names. */
export function keptFile(holder: SecretHolder | undefined, changes: unknown, ...names: string[]): string | undefined {
  const isGiven = isMapping(changes) && names.some((name) => name in changes)
  return holder === undefined || isGiven ? undefined : passwordFileOf(storedSecretOf(holder))
}

export class SettingsChange {
  readonly #modules: Modules
  readonly #request: SettingsRequest
  readonly #writes: (readonly [Pick<Collection, 'checkpoint'>, () => Result<unknown>])[] = []

  constructor(modules: Modules, request: SettingsRequest) {
    this.#modules = modules
    this.#request = request
  }

  /** True if `prepare` looks at the members. */
  get needsMembers(): boolean {
    const { members, canary, operator, replication } = this.#request.spec
    return members.length > 0 || [canary, operator, replication].some((each) => each !== null)
  }

  /** Returns why the change cannot be made, or null. `trial` is the connection that it switches to. */
  async prepare(trial?: AttachedCluster): Promise<Result<never> | null> {
    const { changes, cluster } = this.#request
    const members = (trial ?? this.#modules.engines.engines.attached(cluster.id))?.observed.expected ?? []
    const rejection = await this.#testLogins(trial)
    if (rejection !== null) return rejection
    if ('dependsOn' in changes) this.#prepareDependency()
    if ('rules' in changes || 'ruleSet' in changes) this.#prepareRules()
    if ('prometheus' in changes) await this.#preparePrometheus()
    await this.#prepareOperations()
    const refusal = 'members' in changes ? await this.#prepareMembers(members) : null
    return refusal ?? ('canary' in changes ? this.#prepareCanary(trial) : null)
  }

  /**
   * Writes all or nothing. `saveCluster` comes last, so that after a crash no earlier secret is stored beside a new
   * address.
   */
  commit(saveCluster: () => Result<null>): Result<null> {
    const undo: (() => Result<null>)[] = []
    const run = (): Result<null> => {
      for (const [collection, write] of this.#writes) {
        const restore = collection.checkpoint()
        const written = write()
        undo.unshift(restore)
        if (!written.ok) return written
      }
      return saveCluster()
    }
    const saved = run()
    if (!saved.ok) {
      if (undo.filter((restore) => !restore().ok).length === 0) return saved
      const message = t`${textOf(saved.error, 'message')} Part of the change was saved, and could not be undone.`
      return fail('internal', message, t`Check the disk, then review the cluster’s settings.`)
    }
    const { changes, spec, cluster } = this.#request
    if ('manager' in changes && spec.manager === 'auto') this.#modules.operations.settings.managers.redetect(cluster.id)
    return ok(null)
  }

  async #testLogins(trial: AttachedCluster | undefined): Promise<Result<never> | null> {
    const [{ cluster, spec, changes }, { engines, prometheus }] = [this.#request, this.#modules.engines]
    const attached = trial ? undefined : engines.attachment(cluster.id)
    const tested = attached
      ? {
          engine: attached.engine,
          target: { ...(attached.target ?? attached.record.target), endpoints: attached.endpoints },
        }
      : trial
    for (const role of (['operator', 'replication'] as const).filter((each) => each in changes)) {
      const login = spec[role]
      const result = login && tested && (await testLogin(engines.connector, tested, role, login))
      if (result?.ok === false) return result
      if (result?.value) this.#request.notes.push(result.value)
    }
    if (!attached || !('prometheus' in changes) || !spec.prometheus?.secret) return null
    const { source, secret } = spec.prometheus
    const checked = await prometheus.handlers['prometheus.check']({ clusterId: cluster.id, source, secret })
    if (!checked.ok && checked.error.code === 'prometheus-refused') return checked
    if (!checked.ok) this.#request.notes.push(unverified('Prometheus', checked.error))
    return null
  }

  #prepareDependency(): void {
    const [{ cluster, spec }, { resources }] = [this.#request, this.#modules.platform]
    const on = spec.dependsOn && (resources.clusters.idOf(spec.dependsOn) ?? '')
    this.#writes.push([
      resources.of(dependencyCollection),
      () => this.#modules.engines.dependencies.set(cluster.id, on),
    ])
  }

  #prepareRules(): void {
    const { cluster, spec, changes } = this.#request
    const rules = this.#modules.platform.resources.of(ruleResource)
    const write = (): Result<unknown> =>
      rules.update((all) => [
        ...all.filter(({ clusterId, code }) => clusterId !== cluster.id || !((code ? 'rules' : 'ruleSet') in changes)),
        ...ruleEntries(cluster.id, spec),
      ])
    this.#writes.push([rules, write])
  }

  async #preparePrometheus(): Promise<void> {
    const { cluster, spec, changes, before } = this.#request
    const { resources, options } = this.#modules.platform
    const [stored, given] = [resources.of(prometheusCollection), spec.prometheus]
    const file = given?.secretFile ?? keptFile(before?.prometheus, changes['prometheus'], 'secret')
    const entry =
      given && (await withSealed(options.secrets, { clusterId: cluster.id, source: given.source }, given.secret, file))
    this.#writes.push([stored, () => stored.assign(cluster.id, entry)])
  }

  async #prepareOperations(): Promise<void> {
    const { spec, changes, before } = this.#request
    const change: Partial<StoredSettings> = {
      ...('mode' in changes && { mode: spec.mode }),
      ...('capture' in changes && { capture: spec.capture }),
      ...('manager' in changes && { manager: spec.manager }),
    }
    for (const role of (['operator', 'replication'] as const).filter((each) => each in changes)) {
      const login = this.#withKeptFile(role, spec[role], before?.operations?.[role]?.password)
      change[role] = login && (await this.#modules.operations.settings.seal(login, true))
    }
    if (Object.keys(change).length > 0) this.#changeOperations(change)
  }

  async #prepareMembers(members: readonly ExpectedMember[]): Promise<Result<never> | null> {
    const { cluster, spec, before, caller } = this.#request
    const { platform, operations, clusters } = this.#modules
    // Settings outlast a member that has left.
    const known = before && memberIds(before)
    const byId = new Map<string, ClusterSpec['members'][number][1]>()
    for (const [key, keys] of spec.members) {
      const [named, other] = membersNamed(members, key)
      const id = known?.get(key) ?? (other ? undefined : named?.id)
      if (id === undefined) {
        const hint = t`Specify one of: ${members.map((each) => (other ? each.id : each.name)).join(', ')}.`
        const name = key.slice(0, 100)
        return invalidFields(
          [['members', other ? t`Several members are named ${name}.` : t`No member is named ${name}.`]],
          hint,
        )
      }
      byId.set(id, { ...byId.get(id), ...keys })
    }
    const services = [...byId].flatMap(([nodeId, { service }]) => (service ? [{ nodeId, service }] : []))
    const refusal = await operations.settings.whyUnapproved(cluster, services, caller)
    if (refusal !== null) return refusal
    this.#changeOperations({ services })
    this.#writes.push([platform.resources.of(placementCollection), () => clusters.placements.assign(cluster.id, byId)])
    return null
  }

  async #prepareCanary(trial: AttachedCluster | undefined): Promise<Result<never> | null> {
    const { cluster, spec, before } = this.#request
    const login = this.#withKeptFile('canary', spec.canary?.login ?? null, before?.canary)
    const tested = spec.canary && (await this.#modules.engines.canaries.test(cluster.id, login, trial))
    if (tested?.ok === false) return tested
    tested?.value.writer.close()
    const stored = this.#modules.platform.resources.of(canaryCollection)
    this.#writes.push([stored, () => stored.assign(cluster.id, tested?.value.entry ?? null)])
    return null
  }

  #changeOperations(change: Partial<StoredSettings>): void {
    const { platform, operations } = this.#modules
    const write = (): Result<unknown> => operations.settings.change(this.#request.cluster.id, change)
    this.#writes.push([platform.resources.of(operationSettingsCollection), write])
  }

  #withKeptFile(key: string, login: NewLogin | null, holder: SecretHolder | undefined): NewLogin | null {
    const passwordFile = keptFile(holder, this.#request.changes[key], 'password', 'token')
    return login && { ...(passwordFile !== undefined && { passwordFile }), ...login }
  }
}

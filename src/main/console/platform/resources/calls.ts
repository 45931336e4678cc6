/** One caller's calls on one kind. Each passes the guard as a call of its own, such as `route.change`. */
import * as v from 'valibot'
import { declaredError } from '#contract/declared'
import { call, visibleEntries, visibleItem, type InputOf, type Scope } from '#contract/define'
import { fieldsOf, marked } from '#contract/marks'
import type { SecretStore } from '#contract/ports'
import type { ResourceItem, resourcesContract, SavedResource, Spec } from '#contract/resources'
import { bySurface, fail, isSameName, nameKey, ok, t, type Result } from '#core/base'
import { reaches, type CallContext, type Guard } from '#wire/handlers'
import { suggestion } from '#main/config/fields'
import { staleError } from './collection'
import { clusterOf, isEnabled, nameOf, type Controller, type Resource } from './define'
import { Edit } from './edit'
import type { Resources } from './resources'
import { masked, replaceKeys, revisionOf, unsavedSecretsOf } from './spec'
import { subjectOf } from './subject'

export interface CallsPorts {
  readonly resources: Resources
  readonly guard: Guard
  readonly secrets: SecretStore
  readonly mayRun?: ((lines: string, host: undefined, purpose: 'secret') => Promise<boolean>) | undefined
}

type Change = InputOf<(typeof resourcesContract)['resources.change']>
type Target = Pick<Change, 'name' | 'revision'>

/** Stands for a cluster that the caller may not see. */
const HIDDEN_NAME = '•••'

/** In the audit record of a change: its keys that hold a secret, a file or a command, whose values it may omit. */
const SENSITIVE_KEYS = v.object({ sensitiveKeys: marked(v.array(v.string()), 'audited') })

export class ResourceCalls {
  readonly #resource: Resource
  readonly #ports: CallsPorts
  readonly #context: CallContext
  readonly #controller: Controller
  readonly #schema: v.GenericSchema
  /** Null: the caller sees all clusters. */
  readonly #visibleIds: ReadonlySet<string | null> | null

  constructor(resource: Resource, ports: CallsPorts, context: CallContext, directory?: string) {
    const { clusters: names, channel } = context.caller
    const visible = ports.resources.clusters.list().filter(({ id, name }) => reaches(context.caller, id, name))
    this.#resource = resource
    this.#ports = ports
    this.#context = context
    this.#controller = ports.resources.controllerOf(resource)
    this.#visibleIds = names ? new Set(visible.map(({ id }) => id)) : null
    this.#schema = resource.schema({
      isRequest: true,
      directory: (channel === 'terminal' && directory) || process.cwd(),
      environment: process.env,
      clusterNames: new Map(visible.map(({ name }) => [nameKey(name), name])),
    })
  }

  list(): Promise<Result<readonly ResourceItem[]>> {
    return this.#read<readonly ResourceItem[]>('list', visibleEntries, () =>
      ok(this.#controller.all().map((each) => this.#itemOf(each))),
    )
  }

  get(name: string): Promise<Result<ResourceItem>> {
    return this.#read<ResourceItem>('show', visibleItem, () => {
      const found = this.#find(name)
      return found.ok ? ok(this.#itemOf(found.value)) : found
    })
  }

  add(spec: Spec): Promise<Result<SavedResource>> {
    const edit = new Edit(this.#schema, {}, spec)
    return this.#write('add', ok(undefined), edit.changes, () => this.#put(edit, undefined, false))
  }

  change({ spec, keepSecrets = false, ...target }: Change): Promise<Result<SavedResource>> {
    const found = this.#find(target.name)
    const edit = new Edit(this.#schema, found.ok ? this.#specOf(found.value) : {}, spec, this.#resource)
    const { enabled, ...others } = edit.changes
    const changesMore = Object.keys(others).length > 0
    return this.#write('change', found, edit.changes, async (entry) => {
      const refusal = this.#whyUnchangeable(entry, target)
      if (refusal !== null) return refusal
      if (enabled !== undefined && !this.#resource.canDisable)
        return fail('invalid-input', t`A ${this.#resource.kind} cannot be disabled.`, t`Remove it instead.`)
      if (changesMore || typeof enabled !== 'boolean' || !this.#controller.setEnabled)
        return !changesMore && 'enabled' in spec && enabled === undefined
          ? ok(this.#itemOf(entry))
          : this.#put(edit, entry, keepSecrets)
      const saved = await this.#controller.setEnabled(entry, enabled, this.#context)
      return saved.ok ? ok(this.#itemOf(saved.value)) : saved
    })
  }

  remove(target: Target): Promise<Result<ResourceItem>> {
    return this.#write('remove', this.#find(target.name), null, async (entry) => {
      const { unsavedSecrets: _gone, ...item } = this.#itemOf(entry)
      const removed = this.#whyUnchangeable(entry, target) ?? (await this.#controller.remove(entry, this.#context))
      return removed.ok ? ok(item) : removed
    })
  }

  async #put(edit: Edit<unknown>, previous: object | undefined, keepsSecrets: boolean): Promise<Result<SavedResource>> {
    const { mayRun, secrets } = this.#ports
    const mayRead =
      this.#resource.asksForSecretFiles && mayRun && ((lines: string) => mayRun(lines, undefined, 'secret'))
    const parsed = await edit.parse(this.#context.caller, keepsSecrets, secrets, mayRead)
    if (!parsed.ok) return parsed
    const saved = await this.#controller.put(parsed.value, previous, { ...this.#context, changes: edit.changes })
    if (!saved.ok) return saved
    const { entry, ...remarks } = saved.value
    return ok({ ...this.#itemOf(entry), ...remarks })
  }

  #read<Value>(verb: string, visible: Scope<Value>, run: () => Result<Value>): Promise<Result<Value>> {
    const { kind, access } = this.#resource
    const scope = access.scope === 'cluster' ? visible : 'console'
    const definition = call<Value>(access.read, { scope, isAudited: false })(this.#schema, [])
    const { caller } = this.#context
    return this.#ports.guard({ name: `${kind}.${verb}`, definition, input: {}, caller }, () => Promise.resolve(run()))
  }

  /** The guard comes first also if nothing was found, so that a caller without access learns nothing. */
  #write<Entry extends object | undefined, Value>(
    verb: string,
    found: Result<Entry>,
    changes: Spec | null,
    run: (entry: Entry) => Promise<Result<Value>>,
  ): Promise<Result<Value>> {
    const [resource, entry, named] = [this.#resource, found.ok ? found.value : undefined, changes?.['cluster']]
    const own = entry && named === undefined ? clusterOf(entry) : null
    const sensitive = fieldsOf(this.#schema, (entry && changes) ?? {}).filter(({ marks, removes = [] }) =>
      [...marks, ...removes].some((mark) => mark === 'secret' || mark === 'local'),
    )
    const input = {
      ...(entry && { name: nameOf(resource, entry) }),
      ...changes,
      sensitiveKeys: [...new Set(sensitive.map(({ path }) => path[0]))],
      clusterId: typeof named === 'string' ? this.#ports.resources.clusters.idOf(named) : own,
    }
    // No approval would help a declared entry.
    const approval = (): boolean => !(entry && this.#controller.isDeclared(entry)) && !!resource.approval?.(changes)
    const schema = v.intersect([this.#schema, SENSITIVE_KEYS])
    const definition = call(resource.access.write, { scope: resource.access.scope, approval })(schema, [])
    const request = { name: `${resource.kind}.${verb}`, definition, input, caller: this.#context.caller }
    return this.#ports.guard(request, async () => (found.ok ? run(found.value) : found))
  }

  #whyUnchangeable(entry: object, { revision }: Target): Result<never> | null {
    const subject = subjectOf(this.#resource.kind, nameOf(this.#resource, entry))
    if (this.#controller.isDeclared(entry)) return declaredError(subject, this.#ports.resources.configFile)
    return revision === undefined || revision === revisionOf(this.#specOf(entry)) ? null : staleError(subject)
  }

  /** By id, or else by name. */
  #find(name: string): Result<object> {
    const resource = this.#resource
    const isVisible = (entry?: object): entry is object => !!entry && (this.#visibleIds?.has(clusterOf(entry)) ?? true)
    const all = this.#controller.all().filter(isVisible)
    const withId = all.filter((each) => resource.key(each) === name)
    const named = withId.length > 0 ? withId : all.filter((each) => isSameName(nameOf(resource, each), name))
    if (named.length > 1) {
      const ids = named.map((each) => resource.key(each)).join(', ')
      return fail(
        'invalid-input',
        t`Several ${resource.plural} are named ${name}.`,
        t`Specify one of these ids: ${ids}`,
      )
    }
    const found = named[0] ?? this.#controller.implied?.(name)
    if (isVisible(found)) return ok(found)
    const names = all.map((each) => nameOf(resource, each))
    const hint = suggestion(name, names) ?? bySurface(`List them: quorate resource list ${resource.plural}`, '')
    return fail('not-found', t`There is no ${resource.kind} named ${name}.`, hint)
  }

  #specOf(entry: object): Spec {
    const { clusters } = this.#ports.resources
    return this.#resource.specOf(entry, {
      ...clusters,
      nameOf: (clusterId) => (this.#visibleIds?.has(clusterId) === false ? HIDDEN_NAME : clusters.nameOf(clusterId)),
    })
  }

  #itemOf(entry: object): ResourceItem {
    const spec = this.#specOf(entry)
    const unsavedSecrets = unsavedSecretsOf(spec)
    return {
      ...(unsavedSecrets.length > 0 && { unsavedSecrets }),
      kind: this.#resource.kind,
      id: this.#resource.key(entry),
      name: nameOf(this.#resource, entry),
      clusterId: clusterOf(entry),
      revision: revisionOf(spec),
      enabled: isEnabled(spec),
      isDeclared: this.#controller.isDeclared(entry),
      spec: this.#context.caller.access === 'admin' ? masked(spec) : this.#withoutLocal(masked(spec)),
    }
  }

  /** The arguments of a command may be secret. */
  #withoutLocal(spec: Spec): Spec {
    const local = fieldsOf(this.#schema, spec).filter(({ marks }) => marks.includes('local'))
    const paths = new Set(local.map(({ path }) => path.join('.').replace(/\.\d+$/, '')))
    return replaceKeys(spec, (key, _value, above) => (paths.has([...above, key].join('.')) ? {} : undefined))
  }
}

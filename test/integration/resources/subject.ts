/** One entry of a kind on its way through resources.test.ts. What each user may do follows from the definition. */
import { expect } from 'vitest'
import { hasAccess, type Access } from '#contract/define'
import { fieldsOf, type Mark } from '#contract/marks'
import { STORED, type ResourceItem, type Spec } from '#contract/resources'
import { ANY_REQUEST } from '#main/config/fields'
import type { Resource } from '#console/platform/resources'
import { valueAt } from '#console/platform/resources/spec'
import type { HaServer } from '../support/ha-servers'
import type { Sample } from './sample'

export const SECRET = 'kQ7vX2mN9pL4wR8tZ3bY6cH1jF5dS0aG'
/** One cluster of the configuration file, and one that only the first server has. */
export const [DECLARED, ATTACHED] = ['orders', 'billing']

interface User {
  readonly name: string
  readonly access: Access
  readonly clusters?: readonly string[]
}
const ADMIN: User = { name: 'admin', access: 'admin' }
/** Its token is created, since the file can name only declared clusters. */
export const LIMITED = { name: 'limited', access: 'admin', clusters: [DECLARED, ATTACHED] } as const
/** The least privileged first. */
export const USERS: readonly User[] = [
  { name: 'viewer', access: 'read' },
  { name: 'outsider', access: 'admin', clusters: ['elsewhere'] },
  { name: 'operator', access: 'operate' },
  LIMITED,
  ADMIN,
]

/** The texts that must hold none of the secrets. */
export interface Transcript {
  readonly texts: string[]
  readonly secrets: string[]
  readonly limitedToken: string
}

type Item = Omit<ResourceItem, 'clusterId'>
interface Reply {
  /** `ok`, or the code and the message of the error. */
  readonly outcome: string
  readonly resource: Item
  readonly resources?: readonly Item[]
}

const REFUSED = /^(forbidden|not-found):/

export class Subject {
  readonly resource: Resource
  readonly sample: ReturnType<Sample>
  /** As it was last saved. */
  item!: Item
  /** What the audit log must hold, as `CALLER ACTION OUTCOME`. */
  readonly audited = new Set<string>()
  readonly #transcript: Transcript
  #staleRevision = ''

  constructor(resource: Resource, sample: ReturnType<Sample>, transcript: Transcript) {
    this.resource = resource
    this.sample = sample
    this.#transcript = transcript
  }

  /** The cluster that its spec names, under whichever key. */
  get cluster(): string | undefined {
    return [DECLARED, ATTACHED].find((name) => this.#fieldsOf(this.sample.spec).some(({ value }) => value === name))
  }

  /** Each user tries. The entry of the last one stays. */
  async add(server: HaServer): Promise<void> {
    const [{ kind }, { spec, existing }] = [this.resource, this.sample]
    for (const user of USERS) {
      const reply = await this.#request(server, user, existing ? 'PATCH' : 'POST', existing, spec)
      const isAllowed = this.#may(user, 'write') && !this.#has('local') && (user === ADMIN || !this.#has('address'))
      expect(reply.outcome, `add as ${user.name}`).toMatch(isAllowed ? /^ok$/ : REFUSED)
      this.item = reply.resource
      if (isAllowed && user !== ADMIN) await this.remove(server, user)
    }
    if (!this.#has('local')) return
    const { id } = await server.call('resources.add', { kind, spec })
    this.item = (await this.#request(server, ADMIN, 'GET', id)).resource
  }

  /** As the least privileged user that may. All else stays as it is. */
  async change(server: HaServer, patch: Spec): Promise<void> {
    const [before, user] = [this.item, USERS.find((each) => this.#may(each, 'write')) ?? ADMIN]
    const reply = await this.#request(server, user, 'PATCH', before.id, patch, before.revision)
    expect(reply.outcome, `change as ${user.name}`).toBe('ok')
    this.item = (await this.#request(server, ADMIN, 'GET', before.id)).resource
    expect(this.item).toMatchObject({
      id: before.id,
      revision: reply.resource.revision,
      enabled: patch['enabled'] ?? before.enabled,
    })
    expect(this.item.revision).not.toBe(before.revision)
    this.#staleRevision ||= before.revision
    const { enabled: _enabled, ...others } = patch
    for (const { path, value, marks } of this.#fieldsOf(others))
      expect(valueAt(this.item.spec, path) ?? null, path.join('.')).toEqual(marks.includes('secret') ? STORED : value)
    for (const key of Object.keys(before.spec))
      if (!(key in patch)) expect(this.item.spec[key], key).toEqual(before.spec[key])
  }

  async setEnabled(server: HaServer, enabled: boolean): Promise<void> {
    if (this.resource.canDisable) return this.change(server, { enabled })
    if (!enabled)
      expect((await this.#request(server, ADMIN, 'PATCH', this.item.id, { enabled })).outcome).toMatch(/^invalid-input/)
  }

  async remove(server: HaServer, user = ADMIN): Promise<void> {
    const { id, revision } = this.item
    expect(
      (await this.#request(server, user, 'DELETE', id, undefined, revision)).outcome,
      `remove as ${user.name}`,
    ).toBe('ok')
    expect(await this.isOn(server), 'is listed').toBe(false)
  }

  /** An entry that is never added counts while it has the sample's values. */
  async isOn(server: HaServer): Promise<boolean> {
    const listed = (await this.list(server)).find(({ id }) => id === this.item.id)
    return listed !== undefined && (!this.sample.existing || listed.revision === this.item.revision)
  }

  async list(server: HaServer, user = ADMIN): Promise<readonly Item[]> {
    return (await this.#request(server, user, 'GET')).resources ?? []
  }

  /** Each user lists and reads it, and makes a stale change and a stale removal, which leave it as it was saved. */
  async expectIntact(server: HaServer): Promise<void> {
    const { id } = this.item
    for (const user of USERS) {
      const mayRead = this.#may(user, 'read')
      expect(
        (await this.list(server, user)).some((each) => each.id === id),
        `is listed for ${user.name}`,
      ).toBe(mayRead)
      expect((await this.#request(server, user, 'GET', id)).outcome, `GET as ${user.name}`).toMatch(
        mayRead ? /^ok$/ : REFUSED,
      )
      await this.#expectNoWrite(server, user, id, this.#may(user, 'write') ? /^stale:/ : REFUSED, this.#staleRevision)
    }
    expect((await this.#request(server, ADMIN, 'GET', id)).resource).toEqual(this.item)
  }

  /** The server has it from its configuration file, where secrets are references, and lets nobody change it. */
  async expectDeclared(server: HaServer): Promise<void> {
    const plain = (spec: Spec): Spec =>
      Object.fromEntries(
        this.#fieldsOf(spec).flatMap(({ path, value, marks }) =>
          marks.includes('secret') || value === STORED ? [] : [[path.join('.'), value]],
        ),
      )
    const declared = (await this.list(server)).filter(({ isDeclared }) => isDeclared)
    expect(declared.map(({ spec }) => plain(spec))).toContainEqual(plain(this.item.spec))
    for (const { id } of declared) await this.#expectNoWrite(server, ADMIN, id, /^declared:/)
  }

  async #expectNoWrite(server: HaServer, user: User, id: string, outcome: RegExp, revision?: string): Promise<void> {
    for (const [method, body] of [['PATCH', this.sample.change], ['DELETE']] as const)
      expect(
        (await this.#request(server, user, method, id, body, revision)).outcome,
        `${method} as ${user.name}`,
      ).toMatch(outcome)
  }

  #fieldsOf(spec: Spec) {
    return fieldsOf(this.resource.schema(ANY_REQUEST), spec)
  }

  #has(mark: Mark): boolean {
    return this.#fieldsOf(this.sample.spec).some(({ marks }) => marks.includes(mark))
  }

  #may(user: User, action: 'read' | 'write'): boolean {
    const { access } = this.resource
    const isInScope = !user.clusters || (access.scope === 'cluster' && user.clusters.includes(this.cluster ?? ''))
    return hasAccess(user.access, access[action]) && isInScope
  }

  async #request(
    server: HaServer,
    user: User,
    method: string,
    id?: string,
    body?: Spec,
    revision?: string,
  ): Promise<Reply> {
    const { kind, plural } = this.resource
    const response = await fetch(`${server.url}api/v1/resources/${plural}${id ? `/${encodeURIComponent(id)}` : ''}`, {
      method,
      headers: {
        authorization: `Bearer ${user === LIMITED ? this.#transcript.limitedToken : `${SECRET}-${user.name}`}`,
        ...(body && { 'content-type': 'application/json' }),
        ...(revision && { 'if-match': `"${revision}"` }),
      },
      ...(body && { body: JSON.stringify(body) }),
    })
    const json = (await response.json()) as Reply & { issued?: string; error?: { code: string; message: string } }
    const isIssued = method === 'POST' && json.issued !== undefined
    if (isIssued) this.#transcript.secrets.push(json.issued ?? '')
    this.#transcript.texts.push(JSON.stringify(isIssued ? { ...json, issued: undefined } : json))
    const verb = { POST: 'add', PATCH: 'change', DELETE: 'remove' }[method]
    if (verb) this.audited.add(`${user.name} ${kind}.${verb} ${json.error?.code ?? 'ok'}`)
    return { ...json, outcome: response.ok ? 'ok' : `${json.error?.code}: ${json.error?.message}` }
  }
}

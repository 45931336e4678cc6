import { DOMWrapper, flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { createPinia } from 'pinia'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { h, type App } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import type { OfferedVerb, Plan, PlanCondition, Run } from '#contract/plans'
import { fail, ok, remedy } from '#core/base'
import { provideConsole, useToasts } from '../../composables'
import type { OperationRequest } from '../../composables/operations/operations'
import { UiRoot } from '../../ui'
import OperationDialog from './OperationDialog.vue'

const text = (en: string) => ({ en, 'zh-CN': en })
const VERB: OfferedVerb = {
  id: 'rotate',
  title: text('Rotate'),
  description: text('Rotates the leader.'),
  risk: 'pauses-writes',
  inputs: { to: 'optional', maxPauseMs: 'optional' },
  whyNot: null,
}
const BYSTANDER: PlanCondition = {
  code: 'bystanders',
  text: text('The others respond'),
  status: 'unknown',
  reason: { message: text('c hangs.'), advice: text('Check c.') },
  canWaive: true,
  isWaived: false,
}
const planOf = (change: Partial<Plan> = {}): Plan => ({
  id: '0000000a',
  clusterId: 'c1',
  clusterName: 'orders',
  verb: VERB.id,
  title: VERB.title,
  input: {},
  members: { b: 'db-b' },
  author: 'ops',
  createdAtMs: Date.now(),
  expiresAtMs: Date.now() + 60_000,
  summary: text('db-b becomes the leader.'),
  candidate: { memberId: 'b', why: text('The primary has no lag.') },
  risk: 'pauses-writes',
  tolerates: { now: 1, during: null, after: 1 },
  pause: { expectedMs: 200, budgetMs: 2_500 },
  loss: null,
  undo: text('Rotate back.'),
  conditions: [],
  warnings: [],
  steps: [
    { id: 'stop', memberId: 'a', title: text('Stop a'), command: 'stop db', host: 'host-a', pausesWrites: true },
    { id: 'promote', memberId: 'b', title: text('Promote b'), command: 'PROMOTE', isPointOfNoReturn: true },
  ],
  canApply: true,
  needsConfirmation: false,
  ...change,
})
const runOf = (change: Partial<Run> = {}): Run => ({
  plan: planOf(),
  state: 'running',
  operator: 'ops',
  reason: null,
  startedAtMs: Date.now(),
  endedAtMs: null,
  steps: ['sent', 'pending'],
  pausedSinceMs: Date.now(),
  pausedForMs: null,
  failure: null,
  results: [],
  canCancel: true,
  canContinue: false,
  canUndo: false,
  ...change,
})

describe('the operation dialog', () => {
  let wrapper: VueWrapper
  let calls: [name: string, input: unknown][]
  let responses: Record<string, (input: { waive?: readonly string[] }) => unknown>
  let publish: (run: Run) => void
  let setConnection: (state: string) => void
  const body = new DOMWrapper(document.body)
  const button = (name: string) => body.findAll('button').find((each) => each.text() === name)
  const canApply = (): boolean => button('Apply')?.element.disabled === false
  const field = (label: string) =>
    body.get(
      `[id="${body
        .findAll('label')
        .find((each) => each.text().startsWith(label))
        ?.attributes('for')}"]`,
    )
  const inputsOf = (name: string): unknown[] => calls.filter(([each]) => each === name).map(([, input]) => input)
  async function press(name: string): Promise<void> {
    await button(name)?.trigger('click')
    await flushPromises()
  }

  async function open(request: Partial<OperationRequest> = {}, latest?: Run): Promise<void> {
    const client = {
      state: 'connected',
      onState: (listener: typeof setConnection) => {
        setConnection = listener
        return () => undefined
      },
      call: async (name: string, input: object) => {
        calls.push([name, input])
        const respond = responses[name]
        return respond ? ok(await respond(input)) : fail('not-found', 'No such call.')
      },
      open: (name: string, _input: object, onItem: typeof publish) => {
        if (name === 'operations.watch') publish = onItem
        if (name === 'operations.watch' && latest) onItem(latest)
        return () => undefined
      },
    } as unknown as Parameters<typeof provideConsole>[1]
    const router = createRouter({ history: createMemoryHistory(), routes: [{ path: '/', component: {} }] })
    const dialog = () => h(OperationDialog, { request: { clusterId: 'c1', verb: VERB.id, preset: {}, ...request } })
    wrapper = mount(UiRoot, {
      slots: { default: dialog },
      attachTo: document.body,
      global: { plugins: [{ install: (app: App) => provideConsole(app, client) }, createPinia(), router] },
    })
    await flushPromises()
  }
  beforeEach(() => {
    vi.useFakeTimers()
    calls = []
    responses = {
      'operations.verbs': () => [VERB],
      'operations.settings': () => ({ mode: 'operate' }),
      'operations.plan': () => ({ plan: planOf() }),
      'operations.apply': () => ({ run: runOf() }),
    }
  })
  afterEach(() => {
    wrapper.unmount()
    vi.useRealTimers()
  })

  it('in a browser, gives the command for a new replica with all that was typed', async () => {
    const inputs = { address: 'required', start: 'optional' } as const
    responses['operations.verbs'] = () => [{ ...VERB, id: 'add', inputs }]
    await open({ verb: 'add' })
    await field('Address').setValue('db4')
    await field('Start command').setValue('run db')
    expect(body.get('.command code').text()).toBe("quorate plan c1 add --address db4 --start 'run db'")
  })

  it('plans at once from its preset, and shows the plan', async () => {
    await open({ preset: { to: 'b', slot: 'unused' } })
    expect(inputsOf('operations.plan')).toEqual([{ clusterId: 'c1', verb: 'rotate', input: { to: 'b' }, waive: [] }])
    for (const shown of [
      'Why db-b: The primary has no lag.',
      'Rolls back after 2.5 s',
      'Unknownduring',
      'Runs in a shell on host-a',
      'Point of no return',
      'Rotate back.',
    ])
      expect(body.text()).toContain(shown)
    expect(inputsOf('operations.apply')).toEqual([])
  })

  it('plans the typed settings, and shows the old and new value of each member', async () => {
    const setting = { name: 'shared_buffers', after: '1GB' }
    const settings = [
      { ...setting, memberId: 'a', before: '1GB', needsRestart: false },
      { ...setting, memberId: 'b', before: '128MB', needsRestart: true },
    ]
    responses['operations.verbs'] = () => [{ ...VERB, inputs: { settings: 'required' } }]
    responses['readiness.parameterNames'] = () => [{ name: 'shared_buffers', canSet: true }, { name: 'ssl' }]
    responses['operations.plan'] = () => ({ plan: planOf({ members: { a: 'db-a', b: 'db-b' }, settings }) })
    await open()
    expect(inputsOf('operations.plan')).toEqual([])
    expect(body.findAll('datalist option').map((each) => each.attributes('value'))).toEqual(['shared_buffers'])
    await field('Parameter').setValue('shared_buffers')
    await field('New value').setValue('1GB')
    await press('Add a parameter')
    await press('Plan')
    expect(inputsOf('operations.plan')).toMatchObject([
      { input: { settings: [{ name: 'shared_buffers', value: '1GB' }] } },
    ])
    expect(body.findAll('tbody tr').map((row) => row.findAll('th, td').map((cell) => cell.text()))).toEqual([
      ['shared_buffers', 'db-a', '1GB', '1GB', 'Already in effect'],
      ['shared_buffers', 'db-b', '128MB', '1GB', 'After a restart'],
    ])
  })

  it('asks for the address of a new replica, and folds the rest', async () => {
    responses['operations.verbs'] = () => [{ ...VERB, inputs: { address: 'required', dataDir: 'optional' } }]
    await open()
    expect(body.findAll('details:not([open]) label').map((each) => each.text())).toEqual(['Data directory'])
    await field('Address').setValue('db4')
    await field('Data directory').setValue('/srv/pg')
    await press('Plan')
    expect(inputsOf('operations.plan')).toMatchObject([{ input: { address: 'db4', dataDir: '/srv/pg' } }])
  })

  it('gives the reason for a verb that is not offered', async () => {
    responses['operations.verbs'] = () => [
      { ...VERB, whyNot: { message: text('No host commands.'), advice: text('Set them.') } },
    ]
    await open()
    expect(body.text()).toContain('No host commands.Set them.')
    expect(inputsOf('operations.plan')).toEqual([])
  })

  it('applies no plan that differs from the form, or has expired', async () => {
    await open()
    await field('Longest write pause').setValue('1s')
    expect(canApply()).toBe(false)
    await press('Plan again')
    expect(canApply()).toBe(true)
    await vi.advanceTimersByTimeAsync(61_000)
    expect(body.text()).toContain('This plan has expired.')
    expect(canApply()).toBe(false)
  })

  it('plans again with a waiver, which ends when the arguments change', async () => {
    responses['operations.plan'] = ({ waive = [] }) => {
      const isWaived = waive.includes(BYSTANDER.code)
      return { plan: planOf({ conditions: [{ ...BYSTANDER, isWaived }], canApply: isWaived }) }
    }
    await open()
    expect(body.text()).toContain('c hangs.Check c.')
    expect(canApply()).toBe(false)
    await body.get('[role="checkbox"]').trigger('click')
    await flushPromises()
    expect(canApply()).toBe(true)
    await field('Hand over to').setValue('c')
    await press('Plan again')
    expect(canApply()).toBe(false)
  })

  it('asks in place for the login that a condition lacks, and plans again', async () => {
    const reason = { message: text('It lacks a privilege.'), advice: remedy.with('cluster operator') }
    const conditions = [{ ...BYSTANDER, status: 'not-met', reason } as const]
    responses['operations.plan'] = () => ({ plan: planOf({ conditions, canApply: false }) })
    responses['operations.setLogins'] = () => {
      responses['operations.plan'] = () => ({ plan: planOf() })
      return { mode: 'operate' }
    }
    await open()
    expect(body.get('.advice').text()).toBe('with the button below.')
    await press('Enter a login…')
    await body.get('form input').setValue('ops')
    await body.get('form').trigger('submit')
    await flushPromises()
    expect(inputsOf('operations.setLogins')).toMatchObject([{ operator: { user: 'ops' } }])
    expect(canApply()).toBe(true)
  })

  it('needs the name of a critical cluster, and sends the reason', async () => {
    responses['operations.plan'] = () => ({ plan: planOf({ needsConfirmation: true }) })
    await open()
    await field('Type “orders”').setValue('order')
    expect(canApply()).toBe(false)
    await field('Type “orders”').setValue('orders')
    await field('Reason').setValue('kernel update')
    await press('Apply')
    expect(inputsOf('operations.apply')).toEqual([{ id: '0000000a', confirm: 'orders', reason: 'kernel update' }])
  })

  it('applies by shortcut, but not before the typed confirmation, from elsewhere or with a held key', async () => {
    responses['operations.plan'] = () => ({ plan: planOf({ needsConfirmation: true }) })
    await open()
    const keys = { key: 'Enter', ctrlKey: true }
    await field('Reason').trigger('keydown', keys)
    expect(document.activeElement).toBe(field('Type “orders”').element)
    await field('Type “orders”').setValue('orders')
    await field('Type “orders”').trigger('keydown', { ...keys, repeat: true })
    await body.trigger('keydown', keys)
    expect(inputsOf('operations.apply')).toEqual([])
    await field('Reason').trigger('keydown', keys)
    expect(inputsOf('operations.apply')).toMatchObject([{ confirm: 'orders' }])
  })

  it.each([
    ['rotate', false],
    ['confirm-primary', true],
  ])('on a read-only cluster, can apply %s: %s', async (verb, isAllowed) => {
    responses['operations.settings'] = () => ({ mode: 'read-only' })
    responses['operations.plan'] = () => ({ plan: planOf({ verb }) })
    await open()
    expect(canApply()).toBe(isAllowed)
  })

  it('wants a new plan once the cluster has changed', async () => {
    responses['operations.apply'] = () => ({ refusal: { code: 'cluster-changed', message: text('c leads now.') } })
    await open()
    await press('Apply')
    expect(body.text()).toContain('c leads now.')
    expect(canApply()).toBe(false)
  })

  it('reports a refusal that arrives after it was closed', async () => {
    const response = Promise.withResolvers()
    responses['operations.apply'] = () => response.promise
    await open()
    await press('Apply')
    const toasts = useToasts()
    wrapper.unmount()
    response.resolve({ refusal: { code: 'busy', message: text('Another is running.') } })
    await flushPromises()
    expect(toasts.messages).toMatchObject([{ title: 'Rotate: not started', text: 'Another is running.' }])
  })

  it('counts the write pause, then shows its length', async () => {
    await open()
    await press('Apply')
    await vi.advanceTimersByTimeAsync(700)
    expect(body.text()).toContain('Writes have been paused for 700 ms')
    publish(runOf({ state: 'done', steps: ['done', 'done'], pausedSinceMs: null, pausedForMs: 750, canCancel: false }))
    await flushPromises()
    expect(body.text()).toContain('Writes were paused for at most 750 ms')
    expect(button('Cancel and roll back')).toBeUndefined()
  })

  it('shows a run as unknown while the console is gone', async () => {
    await open()
    await press('Apply')
    setConnection('reconnecting')
    await flushPromises()
    expect(body.text()).toContain('The steps show their last known state.')
    expect(body.text()).not.toMatch(/Running|have been paused/)
    expect(button('Cancel and roll back')?.element.disabled).toBe(true)
  })

  it('promises no rollback past the point of no return', async () => {
    await open()
    await press('Apply')
    publish(runOf({ steps: ['done', 'sent'] }))
    await flushPromises()
    expect(button('Cancel and roll back')).toBeUndefined()
    expect(button('Stop when safe')).toBeDefined()
  })

  it('does not replace the end of a run by the older response to apply', async () => {
    responses['operations.apply'] = () => {
      publish(runOf({ state: 'done', pausedSinceMs: null }))
      return { run: runOf() }
    }
    await open()
    await press('Apply')
    expect(body.text()).toContain('Quorate confirmed that every step took effect.')
  })

  it('shows what the plan did not announce, and what was not checked', async () => {
    const about = (en) => [{ message: { en, 'zh-CN': en } }]
    const check = { findings: about('work_mem changed.'), unchecked: about('Not checked: n3.') }
    responses['operations.apply'] = () => ({ run: runOf({ state: 'done', pausedSinceMs: null, check }) })
    await open()
    await press('Apply')
    expect(body.text()).toMatch(/were not in the plan.*work_mem changed.*Not checked: n3/s)
  })

  it('checks an interrupted run, continues it, and abandons it only after a confirmation', async () => {
    const run = runOf({ state: 'interrupted', canContinue: true, canUndo: true })
    responses['operations.get'] = () => ({ run: { ...run, steps: ['done', 'pending'] } })
    responses['operations.continue'] = () => ({ run: runOf() })
    await open({ runId: run.plan.id, suggested: 'undo' }, run)
    expect(body.text()).toContain('1 of 2 steps are done.')
    expect(document.activeElement?.textContent).toBe('Undo')
    await press('Abandon…')
    expect(inputsOf('operations.cancel')).toEqual([])
    await press('Cancel')
    await press('Continue')
    expect(body.text()).toContain('Running')
  })
})

/** The incident of every recorded fault, on its page, in the lists and on Topology, in both languages. */
import { flushPromises, mount, type DOMWrapper } from '@vue/test-utils'
import { createPinia, disposePinia } from 'pinia'
import { afterAll, expect, it, vi } from 'vitest'
import { h, type App } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import { KNOWN_ENGINES } from '#console/engines/driver-table'
import { TITLE_LIMITS } from '#contract/judgement'
import { setLanguage } from '#renderer/app/i18n'
import { createAppRouter } from '#renderer/app/router'
import { createFakeConsole } from '#renderer/bridge/fake/serve'
import { provideConsole, registerRuleMessages } from '#renderer/composables'
import IncidentPage from '#renderer/features/alerts/incident/Page.vue'
import ListPage from '#renderer/features/alerts/Page.vue'
import Unacknowledged from '#renderer/features/overview/Unacknowledged.vue'
import Stage from '#renderer/features/topology/Stage.vue'
import { createConsoleClient } from '#wire/client'
import { replayedIncidents, type ReplayedIncident } from '../scenarios/incidents/replayed'
import { scriptOf, seenAtMs } from './recorded'

const PLACEHOLDER = /\{\w+\}|<[a-z][\w +]*>|\b(undefined|null|NaN)\b|\[object |^[a-z]+(\.[a-z][a-zA-Z-]+)+$/
const RAW_ID = /\b(?=\d*[a-f])[\da-f]{15,}\b|\b[\da-f]{8}-[\da-f]{4}-|\brelation \d+/
/** An address, or too short to be told from other text. */
const READABLE_ID = /:\d+$|^.{0,7}$/

const replayed = await replayedIncidents()
const fake = createFakeConsole('empty', false)
const router = createRouter({ history: createMemoryHistory(), routes: createAppRouter().options.routes })
registerRuleMessages(KNOWN_ENGINES.flatMap(({ rules }) => rules))
afterAll(() => vi.useRealTimers())

/** In Chinese, a Latin character counts half. */
const IS_OVERLONG = {
  en: (title: string) => title.split(' ').length > TITLE_LIMITS.words,
  'zh-CN': (title: string) => title.replace(/[^ -~]/g, '..').length / 2 > TITLE_LIMITS.chineseCharacters,
}

/** Quoted lines are the engine's own words. */
const textsOf = (node: Node): string[] =>
  node.nodeType === node.TEXT_NODE
    ? [node.textContent?.trim() ?? '']
    : node.nodeName === 'CODE'
      ? []
      : [...node.childNodes].flatMap(textsOf)

function faultsOf(place: DOMWrapper<Element>, { incident, moment, evidence }: ReplayedIncident): string[] {
  const members = [...(moment?.observations ?? []), ...(evidence?.members ?? [])]
  const ids = [
    incident.id,
    ...members.flatMap(({ nodeId, name }) => (name.includes(nodeId) || READABLE_ID.test(nodeId) ? [] : nodeId)),
  ]
  const texts = textsOf(place.element)
  const entries = place.findAll('ol > li').map((entry) => entry.text())
  return [
    ...(place.findAll('.button.primary, .button.destructive').length > 1 ? ['several filled buttons'] : []),
    ...(place.findAll('[data-incident]').length > 1 ? ['listed twice'] : []),
    ...entries.filter((text, at) => entries.indexOf(text) < at).map((text) => `duplicate: ${text}`),
    ...texts.filter((text) => PLACEHOLDER.test(text)).map((text) => `placeholder: ${text}`),
    ...texts
      .filter((text) => RAW_ID.test(text) || ids.some((id) => text.includes(id)))
      .map((text) => `raw id: ${text}`),
  ]
}

async function inspect(each: ReplayedIncident): Promise<string[]> {
  const { id: incidentId, clusterId } = each.incident
  vi.setSystemTime(seenAtMs(each))
  // The engines' descriptions are large, and their messages are registered once.
  fake.script(scriptOf(each, []))
  const [client, pinia] = [createConsoleClient(fake.connector), createPinia()]
  const places = () => [
    h(IncidentPage, { clusterId, incidentId }),
    h(ListPage),
    h(Unacknowledged),
    h(Stage, { clusterId, width: 1_000, watchers: [], nameOf: String }),
  ]
  const wrapper = mount(
    () =>
      h(
        'div',
        places().map((place) => h('main', place)),
      ),
    { global: { plugins: [(app: App) => provideConsole(app, client), pinia, router] } },
  )
  await vi.waitFor(() => wrapper.get('li[data-incident]'), { interval: 1, timeout: 20_000 })
  const faults: string[] = []
  for (const language of ['en', 'zh-CN'] as const) {
    await setLanguage(language)
    await flushPromises()
    const title = wrapper.get('article h2').text()
    if (IS_OVERLONG[language](title)) faults.push(`overlong: ${title}`)
    if (each.incident.judgement.nextStep?.action.kind === 'operation' && !wrapper.find('.due .button.primary').exists())
      faults.push('no filled button')
    faults.push(...wrapper.findAll('main').flatMap((place) => faultsOf(place, each)))
  }
  wrapper.unmount()
  disposePinia(pinia)
  client.close()
  return faults
}

it('covers the recordings', () => expect(replayed.length).toBeGreaterThan(50))

it.each([...Map.groupBy(replayed, ({ name }) => name)])('%s reads at a glance', async (_name, stages) => {
  for (const each of stages) expect(await inspect(each)).toEqual([])
})

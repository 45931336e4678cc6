import { describe, expect, it } from 'vitest'
import { ENGINES } from '#console/engines/driver-table'
import { read, under } from './project'

const FOLDER = 'src/main/console/engines/drivers'
/** Kubernetes is also a route to the members of every other engine. */
const IDS = ENGINES.map(({ id }) => id).filter((id) => id !== 'k8s')
const NAMES = new RegExp(`(?<![a-z])(${IDS.join('|')})`, 'i')
/**
 * Words of published formats: an alert's code, the kind of an epoch, a field of old files, an option of HAProxy, a
 * network interface, a host's container client, the library whose specification the simulator follows,
 * the import of the Engine API's client, and the names of stored settings, which are redacted when they are read.
 */
const FORMATS =
  /\/docker(?=['/])|docker-proxy|discovery-consul|redis-epoch|veth\|docker|docker\|podman|etcdClusterId|etcd-io\/raft|redispatch|(?:patroni|postgresql)(?=\\\.[($])/g
/** Comments may cite an engine as a source. */
const COMMENTS = /\/\*[^]*?\*\/|(?<=^|\s)\/\/.*|<!--[^]*?-->/gm
/** The tables of engines and of their managers, tests, and the made-up console, which plays a user's clusters. */
const MAY_NAME =
  /console\/chinese\.ts$|engines\/(driver-table|managers\/(known|pod-marks))\.ts$|\.(test|fixture)\.ts$|\/bridge\/fake\//

/** High availability is a client of one engine, whatever the clusters run. */
const HIGH_AVAILABILITY = /^src\/main\/(config\/ha\.ts$|console\/platform\/ha\/)/
/** Discovery publishes to one engine's catalog, whatever the clusters run. */
const DISCOVERY =
  /^src\/(contract|main\/(cli|config|console\/traffic|serve\/api))\/discovery\b|features\/services\/|resolver[-/]messages\.ts$/

/** A member of any engine may run in a container. */
const CONTAINERS =
  /main\/(docker\/|cli\/(containers|target)|desktop\/messages)|console\/(hosts\/|engines\/containers\/|cluster-spec\/compose|diagnosis\/logs\/host-script|operations\/repair\/host)/

/** The shipped recordings are of particular engines. */
const RECORDING_TITLES = /composables\/tour\/labels\.ts$|first-steps\/FirstSteps\.vue$/

const nameIn = (text: string): string | undefined => NAMES.exec(text.replace(COMMENTS, '').replace(FORMATS, ''))?.[0]
const placeholders = (text: string): string[] =>
  [...new Set(Array.from(text.matchAll(/\{(\w+)\}/g), ([, name = '']) => name))].sort()

it('no file outside the folders of the engines names one', () => {
  const others = under('src', /\.(ts|vue)$/).filter(
    ({ name }) =>
      !MAY_NAME.test(name) &&
      !RECORDING_TITLES.test(name) &&
      ![...ENGINES, { id: 'mysql-family' }].some(({ id }) => name.startsWith(`${FOLDER}/${id}/`)),
  )
  const textOf = (name: string): string =>
    HIGH_AVAILABILITY.test(name)
      ? read(name).replace(/etcd/gi, '')
      : DISCOVERY.test(name)
        ? read(name).replace(/consul/gi, '')
        : CONTAINERS.test(name)
          ? read(name).replace(/docker/gi, '')
          : read(name)
  expect(
    others.flatMap(({ name }) => (nameIn(textOf(name)) === undefined ? [] : [`${name}: ${nameIn(textOf(name))}`])),
  ).toEqual([])
  expect([nameIn("const hint = 'Write etcd://host'"), nameIn('/** As etcd does. */ const resetCd = 1')]).toEqual([
    'etcd',
    undefined,
  ])
})

describe.each(ENGINES)('$name', ({ id, rules, takesDbAuth }) => {
  it('has a reference page with the usual headings', () => {
    const headings = read(`docs/reference/engines/${id}.md`).match(/(?<=^## ).*/gm)
    expect(headings).toEqual(['Addresses', 'Grants', 'Signals', 'Operations', 'Limits', 'Tested'])
  })

  it('has rules of its own, each with a source and the same parameters in both languages', () => {
    expect(new Set(rules.map(({ code }) => code)).size).toBe(rules.length)
    for (const { code, source, limit = null, title, message, cause, advice } of rules) {
      // An engine that manages databases also lists rules of their engine.
      const lenders = takesDbAuth ? ENGINES.filter((each) => each.rules.some((rule) => rule.message === message)) : []
      expect(code).toMatch(new RegExp(`^(${[id, ...lenders.map((each) => each.id)].join('|')})\\.[a-z-]+$`))
      expect(source, code).not.toBe('')
      const given = [
        'name',
        'subject',
        'detail',
        'reporters',
        'reporting',
        'answering',
        ...(limit?.unit === 'ms' ? ['valueMs', 'limitMs'] : limit === null ? ['value'] : ['value', 'limit']),
      ]
      expect(given, code).toEqual(expect.arrayContaining(placeholders(message.en)))
      expect(placeholders(message['zh-CN']), code).toEqual(placeholders(message.en))
      for (const text of [title, cause ?? title, advice])
        expect(placeholders(text.en + text['zh-CN']), code).toEqual([])
    }
  })
})

/** What the verbs of a resource do. */
import { stringify } from 'yaml'
import { CHANGE_TIMEOUT_MS, type ResourceItem, type SavedResource, type Spec } from '#contract/resources'
import { english, oneLine } from '#core/base'
import type { Resource } from '#console/platform/resources'
import { difference } from '#console/platform/resources/spec'
import { publicResource } from '../../public-json/resources'
import { verbatim } from '../../terminal/screen'
import type { Context } from '../context'
import { EXIT } from '../exit-codes'
import { tableOutcome, printed, type Outcome } from '../outcome'
import type { Given } from './assignments'

export interface Flags {
  readonly data: string
  readonly revision?: string
  readonly keepSecrets?: boolean
}
const PATIENT = { timeoutMs: CHANGE_TIMEOUT_MS }

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.map(textOf).join(', ')
  // A mapping is shown by its first key, such as an instance by its address.
  return typeof value === 'object' && value !== null ? textOf(Object.values(value)[0]) : String(value)
}

const stateOf = ({ enabled, isDeclared }: ResourceItem): string =>
  `${enabled ? 'enabled' : 'disabled'}${isDeclared ? ', declared' : ''}`

function withItem(text: string, item: SavedResource): Outcome {
  const [outcome, keys] = [printed(text, EXIT.ok, publicResource(item)), item.unsavedSecrets?.join(', ')]
  const stderr = `! There is no secret store, so ${keys} will be lost when the console restarts. Set QUORATE_SECRET_KEY_FILE for the console, and provide the secret again.\n`
  return keys === undefined ? outcome : { ...outcome, stderr }
}

export function done(verb: string, saved: SavedResource): Outcome {
  const sentence = oneLine(`${verb} the ${saved.kind} ${saved.name}.`)
  const shown = withItem(saved.issued ?? sentence, saved)
  const notes = saved.notes?.map((each) => `! ${oneLine(english(each))}\n`).join('')
  const outcome = notes === undefined ? shown : { ...shown, stderr: notes + (shown.stderr ?? '') }
  return saved.issued === undefined ? outcome : { ...outcome, stderr: `${sentence} Its secret is shown only once.\n` }
}

export function actionsOn(
  { kind, plural, columns, removal }: Resource,
  { call, flags: { revision, keepSecrets } }: Context<Flags>,
) {
  function table(items: readonly ResourceItem[]): Outcome {
    const showsIds = items.some(({ id, name }) => id !== name)
    const headings = ['name', ...columns, 'state', ...(showsIds ? ['id'] : [])]
    return tableOutcome(
      headings.map((each) => each.replace(/[A-Z]/g, ' $&').toUpperCase()),
      items.map((each) =>
        [each.name, ...columns.map((key) => each.spec[key]), stateOf(each), each.id]
          .slice(0, headings.length)
          .map((value) => textOf(value ?? '-')),
      ),
      `There are no ${plural}.`,
      { resources: items.map((each) => publicResource(each).resource) },
      ['ID'],
    )
  }

  const [expected, directory] = [revision === undefined ? {} : { revision }, process.cwd()]
  return {
    list: async () => table(await call('resources.list', { kind })),
    async show(name: string) {
      const item = await call('resources.get', { kind, name })
      const heading = oneLine(`# ${kind} ${item.id}: ${stateOf(item)}, revision ${item.revision}`)
      return withItem(verbatim(`${heading}\n${stringify(item.spec, { lineWidth: 0 })}`), item)
    },
    add: async (spec: Spec) => done('Added', await call('resources.add', { kind, spec, directory }, PATIENT)),
    async change(verb: string, name: string, { spec, shownAt }: Given) {
      const shown = shownAt === undefined ? null : await call('resources.get', { kind, name })
      const edit = shown && shownAt ? { spec: difference(shown.spec, spec), revision: shownAt } : { spec }
      const change = { kind, name, directory, keepSecrets: keepSecrets === true, ...edit, ...expected }
      return done(verb, await call('resources.change', change, PATIENT))
    },
    remove: async (name: string) =>
      done(removal?.done ?? 'Removed', await call('resources.remove', { kind, name, ...expected }, PATIENT)),
  }
}

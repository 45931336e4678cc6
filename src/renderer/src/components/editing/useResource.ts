import { computed, ref, shallowRef } from 'vue'
import type { ResourceFailure } from '#contract/failure'
import { CHANGE_TIMEOUT_MS, stemOf, type ResourceItem, type SavedResource, type Spec } from '#contract/resources'
import { fail, joined, ok, textOf, type Result } from '#core/base'
import { desktopApi } from '../../bridge'
import { useAccess, useConsole, useRequest, useToasts } from '../../composables'
import { tr, translate } from '../../ui/i18n'
import { carryOver, incompleteRowsOf, patchOf, placeMistakes } from './changes'
import { formOf, pathsOf, type FormField, type MaySet } from './form'
import { LAYOUTS } from './layout'

/** An entry that is not stored yet has only its spec. */
type Entry = Pick<ResourceItem, 'spec'> & Partial<ResourceItem>

/** What the user has agreed to after a refusal. */
export interface Consent {
  readonly keepSecrets?: true
  readonly sameCluster?: true
}

const locked = (field: FormField): FormField => ({ ...field, isReadOnly: true, children: field.children.map(locked) })

/** Changes one entry of any kind, or adds one that starts as `preset`. `applies` leaves keys out of its form. */
export function useResource(
  kind: string,
  id: () => string,
  applies: (key: string) => boolean = () => true,
  preset?: Spec,
) {
  const [client, access] = [useConsole(), useAccess()]
  const toasts = useToasts()
  const form = ref<FormField | null>(null)
  const item = shallowRef<Entry | null>(null)
  const failure = shallowRef<ResourceFailure | null>(null)
  const mistakes = shallowRef<ReadonlyMap<number, string>>(new Map())
  /** After a newer entry was loaded: the fields in which the user's input overrides it. */
  const overridden = shallowRef<readonly FormField[] | null>(null)
  const patch = computed(() => patchOf(form.value?.children ?? []))
  /** It holds only for the input that it was given for. */
  let agreed: { readonly to: Spec | undefined; readonly consent: Consent } | undefined

  // The console enforces the same.
  const maySet: MaySet = (marks) =>
    (!marks.includes('local') || (Boolean(desktopApi()) && !marks.includes('secret'))) &&
    (!marks.includes('address') || access.canAll('admin'))

  const reading = useRequest(async (signal) => {
    const [kinds, entry] = await Promise.all([
      client.call('resources.kinds', {}, { signal }),
      preset ? ok<Entry>({ spec: preset }) : client.call('resources.get', { kind, name: id() }, { signal }),
    ])
    if (!kinds.ok) return kinds
    return entry.ok ? ok({ entry: entry.value, schema: kinds.value.find((each) => each.kind === kind)?.schema }) : entry
  })
  const writing = useRequest(
    (signal, change: { spec: Spec; revision?: string; keepSecrets?: boolean }): Promise<Result<SavedResource>> => {
      const options = { signal, timeoutMs: CHANGE_TIMEOUT_MS }
      return preset
        ? client.call('resources.add', { kind, spec: { ...preset, ...change.spec } }, options)
        : client.call('resources.change', { kind, name: id(), ...change }, options)
    },
  )

  /** Loads the entry as it is now. What the user has changed so far stays. */
  async function load(): Promise<void> {
    const read = await reading.run()
    failure.value = reading.failure.value
    if (!read?.ok) return
    const { entry, schema = {} } = read.value
    const { fixed = [], elsewhere = [], consoleWide = [] } = LAYOUTS[kind] ?? {}
    const lockedKeys = access.canAll('admin') ? fixed : [...fixed, ...consoleWide]
    const next = formOf(schema, entry.spec, maySet)
    next.children = next.children
      .filter(({ key }) => key !== 'enabled' && !elsewhere.includes(key) && applies(stemOf(key)))
      .map((each) => (lockedKeys.includes(each.key) ? locked(each) : each))
    const before = form.value
    overridden.value = before && before.children.filter((each) => carryOver({ ...before, children: [each] }, next))
    item.value = entry
    form.value = next
  }

  function flag(fields: readonly FormField[], message: string): void {
    mistakes.value = new Map(fields.map((each) => [each.id, message]))
    failure.value = null
  }

  /** Shows each mistake at its field, and whatever has none as a notice. */
  function showRefusal(fields: FormField, error: ResourceFailure): void {
    const found = error.code === 'name-taken' ? [{ path: 'name', text: tr`This name is taken.` }] : error.form?.mistakes
    const { byField, others } = placeMistakes(
      fields,
      (found ?? []).map(({ path, text }) => [path, translate(text)]),
    )
    mistakes.value = byField
    if (found === undefined) failure.value = error
    else if (others.length === 0) failure.value = null
    else failure.value = fail(error.code, joined(...others), textOf(error, 'hint')).error
  }

  /** Returns whether nothing is left to save. */
  async function save(given: Consent = {}): Promise<boolean> {
    if (form.value === null || item.value === null) return false
    overridden.value = null
    flag(incompleteRowsOf(form.value), tr`Each entry needs a value and a unique name.`)
    if (mistakes.value.size > 0) return false
    if (patch.value === undefined && !preset) return true
    agreed = { to: patch.value, consent: { ...(agreed?.to === patch.value && agreed?.consent), ...given } }
    const { keepSecrets = false, ...keys } = agreed.consent
    // A reactive value cannot cross a message port.
    const spec = JSON.parse(JSON.stringify({ ...patch.value, ...keys })) as Spec
    const { revision } = item.value
    const saved = await writing.run({ spec, keepSecrets, ...(revision !== undefined && { revision }) })
    if (saved?.ok) for (const note of saved.value.notes ?? []) toasts.show(saved.value.name, translate(note), 'warning')
    if (saved === null || saved.ok) return saved !== null
    showRefusal(form.value, saved.error)
    return false
  }

  /** Points at the secrets that the refusal names. */
  function askForSecrets(): void {
    const named = failure.value?.form?.movingSecrets
    const kept = (form.value ? pathsOf(form.value) : []).filter(
      ([, each]) => each.shape === 'secret' && each.isOn && each.text === '',
    )
    flag(
      kept.flatMap(([path, each]) => (named?.includes(path) ? [each] : [])),
      tr`Enter the secret again, or remove it.`,
    )
  }

  return { item, form, failure, mistakes, overridden, maySet, load, save, askForSecrets }
}

/** State of the attach form, completed by the console: parsing of pasted text, and engine detection at a port. */
import { computed, onScopeDispose, reactive, ref, shallowRef, watch } from 'vue'
import { VIA_SSH_TIMEOUT_MS, type DetectedEngine } from '#contract/attaching'
import { isPlace } from '#contract/setup'
import { isKubernetesAddress, ok, type Result } from '#core/base'
import { useConsole, useEngines, useRequest } from '../../composables'
import { EMPTY_FORM, endpointsOf, errorsOf, fieldsOf, targetOf, routeOf, type AttachForm } from './model'

/** Delay after typing before the port is contacted: a partly typed address belongs to another server. */
const DEBOUNCE_MS = 800
const LONG_TIMEOUT = { timeoutMs: VIA_SSH_TIMEOUT_MS }

/** Parses the pasted text after each change. Its secrets come back masked. */
function usePasted(form: AttachForm) {
  const client = useConsole()
  const text = ref('')
  const parseRequest = useRequest((signal: AbortSignal, given: { text: string; held?: string }) =>
    client.call('engines.understand', given, { signal }),
  )
  const understood = parseRequest.value
  const held = computed(() => (understood.value?.held ? { held: understood.value.held } : {}))
  let impliedVia: string | undefined
  let reading: Promise<unknown> = Promise.resolve()
  async function read(): Promise<void> {
    const result = await parseRequest.run({ text: text.value, ...held.value })
    if (!result?.ok) return
    text.value = result.value.masked
    const { via } = result.value.draft
    // The route of an address goes with that address.
    form.via = via ?? (form.via === impliedVia ? '' : form.via)
    impliedVia = via
    Object.assign(form, fieldsOf(result.value), result.value.hasPassword ? { password: '' } : {})
  }
  function paste(next: string): void {
    text.value = next
    reading = read()
  }
  return {
    text,
    paste,
    understood,
    held,
    failure: computed(() => parseRequest.failure.value ?? understood.value?.failure ?? null),
    whenRead: () => reading,
  }
}

export function useAttachForm() {
  const client = useConsole()
  const engines = useEngines()
  const form = reactive<AttachForm>({ ...EMPTY_FORM, options: {} })
  const pasted = usePasted(form)
  const engine = computed(() => engines.value.find(({ id }) => id === form.engine))
  /** The text, if it names where to look for clusters. */
  const place = computed(() => (isPlace(pasted.text.value.trim()) ? pasted.text.value.trim() : null))
  const wantsDetails = ref(false)
  /** A Kubernetes context is also the address of its control plane. */
  const showsDetails = computed(
    () =>
      wantsDetails.value || (place.value === null ? pasted.text.value.trim() !== '' : isKubernetesAddress(place.value)),
  )
  /** The result of the last engine detection. */
  const answer = shallowRef<DetectedEngine | null>(null)
  const detectRequest = useRequest((signal: AbortSignal, endpoint: string) =>
    client.call(
      'engines.recognise',
      { endpoint, tls: targetOf(form, undefined).tls, ...routeOf(form) },
      { signal, ...LONG_TIMEOUT },
    ),
  )
  let timer: ReturnType<typeof setTimeout> | undefined

  async function detectEngine(): Promise<Result<unknown> | null> {
    clearTimeout(timer)
    const [first, ...others] = endpointsOf(form.endpoints)
    if (first === undefined || form.engine !== '' || Object.keys(errorsOf(form, undefined)).length > 0) return ok()
    const result = await detectRequest.run(first)
    if (!result?.ok) return result
    const { engine: found, endpoint, isSecure } = (answer.value = result.value)
    // A plaintext response never disables the TLS that the user selected.
    if (isSecure && form.security === 'plain') form.security = 'full'
    if (found !== null) Object.assign(form, { engine: found, endpoints: [endpoint, ...others].join(', ') })
    return result
  }
  watch(
    () => [form.endpoints, form.engine, showsDetails.value],
    () => {
      clearTimeout(timer)
      detectRequest.cancel()
      if (answer.value?.engine !== form.engine) answer.value = null
      // Connecting to an SSH host may prompt for passwords, so it waits for a button press.
      if (form.engine === '' && showsDetails.value)
        timer = setTimeout(() => void (form.via === '' && detectEngine()), DEBOUNCE_MS)
    },
    { flush: 'post' },
  )
  onScopeDispose(() => clearTimeout(timer))

  /** Resolves the fields that the form leaves empty. Returns null if the form changed meanwhile. */
  async function complete(): Promise<Result<unknown> | null> {
    await pasted.whenRead()
    if (form.endpoints.trim() !== '' || pasted.understood.value?.draft.store === undefined) return detectEngine()
    const located = await client.call(
      'engines.locate',
      { text: pasted.text.value, ...pasted.held.value, ...routeOf(form) },
      LONG_TIMEOUT,
    )
    if (located.ok) form.endpoints = located.value.join(', ')
    return located
  }
  const request = computed(() => ({
    target: targetOf(form, engine.value),
    ...(form.isPasswordHeld && pasted.held.value),
  }))
  return {
    form,
    engines,
    engine,
    pasted,
    place,
    wantsDetails,
    showsDetails,
    answer,
    isAsking: detectRequest.busy,
    complete,
    request,
  }
}

/** The form, and what the console adds to it: what a pasted text means, and who answers at a port. */
import { computed, onScopeDispose, reactive, ref, shallowRef, watch } from 'vue'
import { THROUGH_HOST_TIMEOUT_MS, type Recognised } from '../../../../contract/attaching'
import { ok, type Result } from '../../../../core/base'
import { useConsole, useEngines, useRequest } from '../../composables'
import { EMPTY_FORM, endpointsOf, errorsOf, fieldsOf, targetOf, wayOf, type AttachForm } from './model'

/** A port is asked after typing has paused for this long: half an address is somebody else's. */
const TYPING_PAUSE_MS = 800
const PATIENT = { timeoutMs: THROUGH_HOST_TIMEOUT_MS }

/** Reads the text after each change. Its secrets come back as masks. */
function usePasted(form: AttachForm) {
  const client = useConsole()
  const text = ref('')
  const understanding = useRequest((signal: AbortSignal, given: { text: string; held?: string }) =>
    client.call('engines.understand', given, { signal }),
  )
  const understood = understanding.value
  const held = computed(() => (understood.value?.held ? { held: understood.value.held } : {}))
  let reading: Promise<unknown> = Promise.resolve()
  async function read(): Promise<void> {
    const result = await understanding.run({ text: text.value, ...held.value })
    if (!result?.ok) return
    text.value = result.value.masked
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
    failure: computed(() => understanding.failure.value ?? understood.value?.failure ?? null),
    whenRead: () => reading,
  }
}

export function useAttachForm() {
  const client = useConsole()
  const engines = useEngines()
  const form = reactive<AttachForm>({ ...EMPTY_FORM, options: {} })
  const pasted = usePasted(form)
  const engine = computed(() => engines.value.find(({ id }) => id === form.engine))
  /** What the port said when it was last asked. */
  const answer = shallowRef<Recognised | null>(null)
  const recognising = useRequest((signal: AbortSignal, endpoint: string) =>
    client.call(
      'engines.recognise',
      { endpoint, tls: targetOf(form, undefined).tls, ...wayOf(form) },
      { signal, ...PATIENT },
    ),
  )
  let timer: ReturnType<typeof setTimeout> | undefined

  async function recognise(): Promise<Result<unknown> | null> {
    clearTimeout(timer)
    const [first, ...others] = endpointsOf(form.endpoints)
    if (first === undefined || form.engine !== '' || Object.keys(errorsOf(form, undefined)).length > 0) return ok()
    const result = await recognising.run(first)
    if (!result?.ok) return result
    const { engine: found, endpoint, isSecure } = (answer.value = result.value)
    // A port that answers without TLS never takes away the TLS that was asked for.
    if (isSecure && form.security === 'plain') form.security = 'full'
    if (found !== null) Object.assign(form, { engine: found, endpoints: [endpoint, ...others].join(', ') })
    return result
  }
  watch(
    () => [form.endpoints, form.engine],
    () => {
      clearTimeout(timer)
      recognising.cancel()
      if (answer.value?.engine !== form.engine) answer.value = null
      // Connecting to a host may ask for passwords, so that waits for a button.
      if (form.engine === '') timer = setTimeout(() => void (form.via === '' && recognise()), TYPING_PAUSE_MS)
    },
    { flush: 'post' },
  )
  onScopeDispose(() => clearTimeout(timer))

  /** Finds out what the form leaves open. Null if the form was changed meanwhile. */
  async function complete(): Promise<Result<unknown> | null> {
    await pasted.whenRead()
    if (form.endpoints.trim() !== '' || pasted.understood.value?.draft.store === undefined) return recognise()
    const located = await client.call(
      'engines.locate',
      { text: pasted.text.value, ...pasted.held.value, ...wayOf(form) },
      PATIENT,
    )
    if (located.ok) form.endpoints = located.value.join(', ')
    return located
  }
  const request = computed(() => ({
    target: targetOf(form, engine.value),
    ...(form.isPasswordHeld && pasted.held.value),
  }))
  return { form, engines, engine, pasted, answer, isAsking: recognising.busy, complete, request }
}

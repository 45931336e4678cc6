/** The state of one setup: what the console asks next, the user's answers, and the plan that follows from them. */
import { computed, reactive, ref, watch } from 'vue'
import { DEFAULT_LOGIN_PREFIX, LOGIN_PREFIX, SETUP_TIMEOUT_MS, type Setup, type SetupRequest } from '#contract/setup'
import type { Result } from '#core/base'
import { useConsole, useHosts, useRequest } from '../../composables'
import { isEndpoint } from '../../composables/engines/endpoint'

interface CallOptions {
  readonly signal: AbortSignal
  readonly timeoutMs: number
}

export function useSetup(request: SetupRequest, ticked: string | undefined) {
  const client = useConsole()
  const ssh = useHosts()
  const step = useRequest((signal, send: (options: CallOptions) => Promise<Result<Setup>>) =>
    send({ signal, timeoutMs: SETUP_TIMEOUT_MS }),
  )
  const setup = step.value
  const id = () => ({ setupId: setup.value?.setupId ?? '' })
  const wishes = reactive({
    operations: ticked === 'operations',
    canary: ticked === 'canary',
    activity: ticked === 'activity',
    userstat: ticked === 'userstat',
    root: false,
    resetLogins: false,
    prefix: DEFAULT_LOGIN_PREFIX,
  })
  const admin = reactive({ user: '', password: '' })
  /** The SSH names that the user has entered in place of the suggestions. */
  const hostNames = reactive(new Map<string, string>())
  const entry = ref('')
  /** What the user has entered as an entry point, while that is asked. */
  const entries = computed(() => (setup.value?.suggestedEntries && entry.value.trim() ? [entry.value.trim()] : []))

  /** Until the cluster is attached, only the monitoring login is created. */
  const asked = () => ({
    ...id(),
    wishes: { ...wishes, ...(setup.value?.stage === 'login' && { operations: false, canary: false }) },
  })
  const planning = useRequest((signal) => client.call('setup.plan', asked(), { signal }))
  watch([setup, wishes], () => void (setup.value && LOGIN_PREFIX.test(wishes.prefix) && planning.run()))
  const plan = planning.value
  const adminLogin = computed(() => {
    const usual = plan.value?.administrator
    const user = admin.user.trim()
    return usual && (user || admin.password) ? { user: user || usual, password: admin.password } : null
  })
  const withAdmin = () => ({ ...asked(), ...(adminLogin.value && { admin: adminLogin.value }) })

  async function readHosts(): Promise<void> {
    const hosts = (setup.value?.hosts ?? [])
      .map(({ host }) => ({ host, as: hostNames.get(host)?.trim() ?? host }))
      .filter((each) => each.as !== '')
    ssh.groupsKeys = true
    await step.run((options) => client.call('setup.readHosts', { ...id(), hosts }, options))
    ssh.groupsKeys = false
  }

  void step.run((options) => client.call('setup.start', request, options))
  return {
    setup,
    plan,
    wishes,
    admin,
    adminLogin,
    hostNames,
    entry,
    entries,
    isEntryValid: computed(() => entries.value.every(isEndpoint)),
    busy: step.busy,
    /** Nothing may be approved before its plan is shown. */
    isPlanned: computed(() => !planning.busy.value && !planning.failure.value && LOGIN_PREFIX.test(wishes.prefix)),
    failure: computed(() => step.failure.value ?? planning.failure.value),
    readHosts,
    choose: (choice: string) => step.run((options) => client.call('setup.choose', { ...id(), choice }, options)),
    logIn: (existing?: { user: string; password: string }) =>
      step.run((options) => client.call('setup.logIn', existing ? { ...asked(), existing } : withAdmin(), options)),
    logInFromContainers: () =>
      step.run((options) => client.call('setup.logIn', { ...asked(), usePasswords: true }, options)),
    apply: () => step.run((options) => client.call('setup.apply', { ...withAdmin(), entries: entries.value }, options)),
  }
}

<script setup lang="ts">
/** Sets up or only attaches an externally managed cluster, or edits the connection of a site's cluster. */
import { computed, onMounted, reactive, ref, shallowRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { PASTED_CHARACTERS_MAX, VIA_SSH_TIMEOUT_MS, type DiscoveredWorkload } from '#contract/attaching'
import {
  addressOf,
  kubernetesAddressesOf,
  localEndpointOf,
  resourceAddressOf,
  SILENT_CODES,
  type ConnectionTestReport,
  type ConnectionTestStep,
} from '#contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { CHANGE_TIMEOUT_MS } from '#contract/resources'
import { NO_TARGET, type SetupRequest } from '#contract/setup'
import { isContainerAddress, isKubernetesAddress, isSameName, ok, type Failure, type Result } from '#core/base'
import {
  failureTextWithDetail,
  useClusters,
  useConsole,
  useFailureFormatter,
  useSystem,
  useToasts,
} from '../../composables'
import ComposePicker from '../../components/engines/ComposePicker.vue'
import FailureAdvice from '../../components/engines/FailureAdvice.vue'
import EngineDiscovery from '../../components/engines/EngineDiscovery.vue'
import { desktopApi } from '../../bridge'
import PathInput from '../../components/editing/PathInput.vue'
import { Button, ConfirmDialog, Field, LoadingState, Panel, TextInput } from '../../ui'
import { findLabel, tr } from '../../ui/i18n'
import DiscoveredMembers from './DiscoveredMembers.vue'
import { errorsOf, formOf, defaultClusterName, routeOf } from './model'
import ConnectionTestSteps from './ConnectionTestSteps.vue'
import KubernetesContexts from './KubernetesContexts.vue'
import { ATTACH_FILE_LABELS } from './labels'
import SetupFlow from './SetupFlow.vue'
import TargetFields from './TargetFields.vue'
import { useAttachForm } from './useAttachForm'
import { useFirstIncident } from './useFirstIncident'

const props = defineProps<{ clusterId?: string }>()
const LONG_TIMEOUT = { timeoutMs: VIA_SSH_TIMEOUT_MS }
const describeFailure = useFailureFormatter()
const [route, router] = [useRoute(), useRouter()]
const client = useConsole()
const clusters = useClusters()
const toasts = useToasts()
const firstIncident = useFirstIncident()
const { form, engines, engine, pasted, place, wantsDetails, showsDetails, answer, isAsking, complete, request } =
  useAttachForm()
const editing = computed(() => (props.clusterId === undefined ? null : clusters.byId(props.clusterId)))
const loaded = ref(props.clusterId === undefined)
const wasSubmitted = ref(false)
const pendingAction = ref<'test' | 'submit' | 'setup' | null>(null)
const failure = shallowRef<Failure | null>(null)
const report = shallowRef<ConnectionTestReport | null>(null)
const errors = computed(() => errorsOf(form, engine.value))
const draft = computed(() => pasted.understood.value?.draft)
/** The cluster name that the engine reports at these endpoints, after a connection test. */
const reportedName = ref<string>()
watch(
  () => `${form.engine} ${form.endpoints} ${form.via}`,
  () => {
    reportedName.value = undefined
  },
)
const name = computed(() => {
  const isFree = !clusters.own.some((each) => isSameName(each.name, reportedName.value ?? ''))
  const ofResource = resourceAddressOf(engine.value ?? {}, request.value.target)
    ?.split('/')
    .slice(-2)
    .join('/')
  return (
    (isFree && reportedName.value) ||
    ((ofResource ?? draft.value?.name)?.slice(0, CLUSTER_NAME_CHARACTERS_MAX) ?? defaultClusterName(form))
  )
})
const pasteError = computed(() =>
  pasted.failure.value && showsDetails.value ? failureTextWithDetail(describeFailure(pasted.failure.value)) : null,
)
const pasteHint = computed(() => {
  if (!showsDetails.value)
    return tr`An SSH host, an address, compose://PROJECT, a Kubernetes context, or a client’s command or configuration. Pasted text is never executed.`
  if (draft.value?.ignored) return tr`Ignored: ${draft.value.ignored.join(', ')}. Check the fields below.`
  return pasted.text.value.trim() !== '' && draft.value && Object.keys(draft.value).length === 0
    ? tr`No address was found in this text. Fill in the fields below.`
    : tr`An SSH host, an address, compose://PROJECT, a Kubernetes context, or a client’s command or configuration. Pasted text is never executed.`
})
const engineNote = computed(() => {
  if (isAsking.value) return tr`Detecting the engine.`
  return answer.value
    ? answer.value.engine === null
      ? answer.value.isSecure
        ? tr`The port uses TLS and the engine could not be detected. Provide a client certificate, or choose the engine.`
        : tr`No known engine responded on this port. Check the port, or choose the engine.`
      : tr`Detected from the port.`
    : undefined
})
/** Discards the report when the target changes. */
watch(
  () => JSON.stringify(request.value),
  () => {
    if (pendingAction.value === null) report.value = failure.value = null
  },
)

const system = useSystem()
/** Without a secret store, a file keeps a password over a restart. These are the keys of those that were entered. */
const unsavedKeys = computed(() =>
  editing.value || !desktopApi() || system.status?.secretStore !== 'memory-only'
    ? []
    : [
        ...(form.password || form.isPasswordHeld ? [engine.value?.tokenVariable ? 'token' : 'password'] : []),
        ...(['secondPassword', 'dbPassword'] as const).filter((key) => form[key]),
      ],
)
const files = reactive<Record<string, string>>({})
async function useFiles(clusterId: string): Promise<void> {
  const entries = unsavedKeys.value.flatMap((key) => (files[key] ? [[`${key}File`, files[key]] as const] : []))
  if (entries.length === 0) return
  const change = { kind: 'cluster', name: clusterId, spec: Object.fromEntries(entries) }
  const saved = await client.call('resources.change', change, { timeoutMs: CHANGE_TIMEOUT_MS })
  if (!saved.ok) toasts.fail(tr`The cluster is attached, but the file is not being used`, saved.error)
}

const [hasSecrets, isErasing] = [ref(false), ref(false)]
function submitOrAsk(): void {
  if (!showsDetails.value) return void setUp()
  const leavesEmpty =
    (form.user !== '' && form.password === '') ||
    (form.dbUser !== '' && form.dbPassword === '') ||
    form.password + form.dbPassword + form.key === ''
  if (hasSecrets.value && leavesEmpty) isErasing.value = true
  else void submit()
}

onMounted(async () => {
  const { address, via, sshConfig } = route.query
  Object.assign(form, typeof via === 'string' && { via }, typeof sshConfig === 'string' && { sshConfig })
  wantsDetails.value = props.clusterId !== undefined || typeof via === 'string'
  if (typeof address === 'string') pasted.paste(address)
  if (props.clusterId === undefined) return
  const result = await client.call('engines.target', { clusterId: props.clusterId })
  if (result.ok) Object.assign(form, formOf({ engine: editing.value?.kind ?? '', ...result.value.target }))
  else failure.value = result.error
  hasSecrets.value = result.ok && result.value.secretsHeld !== 'none'
  loaded.value = true
})

/** Completes and validates the form, then makes the call. Returns null on failure. */
async function perform<Value>(
  what: NonNullable<typeof pendingAction.value>,
  call: () => Promise<Result<Value>>,
): Promise<{ readonly value: Value } | null> {
  if (pendingAction.value !== null) return null
  pendingAction.value = what
  report.value = failure.value = null
  const completed = await complete()
  wasSubmitted.value = true
  const result = completed?.ok
    ? engine.value && Object.keys(errors.value).length === 0
      ? await call()
      : null
    : completed
  if (result?.ok === false) failure.value = result.error
  pendingAction.value = null
  return result?.ok ? result : null
}
async function test(): Promise<void> {
  report.value = (await perform('test', () => client.call('engines.probe', request.value, LONG_TIMEOUT)))?.value ?? null
  reportedName.value = report.value?.clusterName
}
function testWithDetectedEngine({ engine: found, isSecure }: NonNullable<ConnectionTestStep['instead']>): void {
  Object.assign(form, { engine: found }, isSecure && form.security === 'plain' && { security: 'full' })
  void test()
}
const mayBeDown = computed(
  () => !editing.value && (report.value?.mayBeDown ?? SILENT_CODES.includes(failure.value?.code ?? '')),
)
async function submit(allowDown = false): Promise<void> {
  const cluster = editing.value
  isErasing.value = false
  const done = cluster
    ? (await perform('submit', () =>
        client.call('engines.authenticate', { clusterId: cluster.id, ...request.value }, LONG_TIMEOUT),
      )) && cluster
    : (
        await perform('submit', () =>
          client.call(
            'engines.attach',
            { name: form.name.trim() || name.value, ...request.value, ...(allowDown && { allowDown }) },
            LONG_TIMEOUT,
          ),
        )
      )?.value
  if (!done) return
  void useFiles(done.id)
  toasts.show(cluster ? tr`Credentials for ${done.name} saved` : tr`${done.name} is attached`)
  if (route.name === 'attach') await firstIncident.open(done, { attached: null })
  else if (route.name === 'credentials') await router.push({ name: 'topology', params: { clusterId: done.id } })
}

/** The route on which engines can be discovered. */
const searched = computed(() => {
  const { via = kubernetesAddressesOf(request.value.target)[0], ...settings } = routeOf(form)
  return via === undefined ? undefined : { via, ...settings }
})
/** A cluster in pods is attached at once. If it needs credentials, the form is left filled in. */
async function attachFound(address: string, workload?: DiscoveredWorkload): Promise<void> {
  pasted.paste(address)
  if (workload === undefined) return
  const { via, namespace, name: own } = workload
  Object.assign(form, { via, name: `${namespace}/${own}`.slice(0, CLUSTER_NAME_CHARACTERS_MAX) })
  await submit()
}

const setupRequest = shallowRef<SetupRequest | null>(null)
const queried = (key: string): string | undefined => [route.query[key]].flat()[0] ?? undefined
watch(
  () => queried('cluster'),
  (clusterId) => (setupRequest.value = clusterId === undefined ? null : { clusterId, target: NO_TARGET }),
  { immediate: true },
)

/** The SSH host whose containers can be listed. Empty for this machine. */
const daemonHost = computed(() => {
  const host = showsDetails.value ? form.via.trim() : (place.value ?? '')
  return isContainerAddress(host) || isKubernetesAddress(host) ? '' : host
})

function setUpAt(where: string, via = form.via): void {
  const { sshConfig, kubeconfig } = form
  const given = Object.entries({ via, sshConfig, kubeconfig }).filter(([, value]) => value.trim() !== '')
  const own = form.name.trim()
  setupRequest.value = {
    place: where,
    target: { ...NO_TARGET, ...Object.fromEntries(given) },
    ...(own && { name: own }),
  }
}

async function setUp(): Promise<void> {
  await pasted.whenRead()
  // Beside the details, a bare name is an endpoint.
  if (place.value !== null && (!showsDetails.value || place.value.includes('://'))) return setUpAt(place.value)
  if (!showsDetails.value) return
  if (form.via.trim() !== '' && form.endpoints.trim() === '' && !draft.value?.store) return setUpAt(form.via.trim())
  const own = form.name.trim()
  if (await perform('setup', () => Promise.resolve(ok())))
    setupRequest.value = { ...request.value, ...(own && { name: own }) }
}

function onEnter(event: KeyboardEvent): void {
  if (place.value === null || event.isComposing) return
  event.preventDefault()
  void setUp()
}
</script>

<template>
  <SetupFlow
    v-if="setupRequest"
    :key="setupRequest.clusterId ?? ''"
    :request="setupRequest"
    :ticked="queried('ticked')"
    @back="setupRequest.clusterId ? router.back() : (setupRequest = null)"
  />
  <form v-else class="attach" novalidate @submit.prevent="submitOrAsk">
    <header class="head">
      <h1>{{ editing ? tr`Connection to ${editing.name}` : tr`Attach a cluster` }}</h1>
      <p class="faint">
        {{
          editing
            ? tr`Stored passwords will be replaced, so enter them again.`
            : tr`Quorate is read-only until you allow operations.`
        }}
      </p>
      <p class="guides">
        <RouterLink to="/guide/attach">{{ tr`Guide to attaching` }}</RouterLink
        ><RouterLink to="/guide/privileges">{{ tr`Required privileges` }}</RouterLink>
      </p>
    </header>
    <div v-if="!editing" class="column whole">
      <Field :label="tr`Enter a host, or paste connection details`" :hint="pasteHint" :error="pasteError">
        <TextInput
          :model-value="pasted.text.value"
          mono
          :rows="pasted.text.value.includes('\n') ? 5 : 2"
          :maxlength="PASTED_CHARACTERS_MAX"
          @update:model-value="pasted.paste"
          @keydown.enter.exact="onEnter"
        />
      </Field>
      <template v-if="!showsDetails">
        <div class="q-row">
          <Button variant="primary" type="submit" :disabled="place === null">{{ tr`Set up` }}</Button>
          <Button variant="quiet" @press="wantsDetails = true">{{ tr`Enter the details yourself` }}</Button>
        </div>
        <details class="q-fold">
          <summary>{{ tr`Advanced options` }}</summary>
          <Field :label="tr`Custom SSH configuration`" :hint="tr`Same as ssh -F. The path is saved with the cluster.`"
            ><PathInput v-model="form.sshConfig" :maxlength="1024"
          /></Field>
        </details>
      </template>
      <ComposePicker
        v-if="!showsDetails || daemonHost !== '' || pasted.failure.value"
        :via="daemonHost"
        :ssh-config="form.sshConfig.trim()"
        @pick="setUpAt($event, daemonHost)"
      />
      <KubernetesContexts :kubeconfig="form.kubeconfig.trim()" @attach="attachFound" />
    </div>
    <LoadingState v-if="!loaded" />
    <div v-else-if="showsDetails" class="column">
      <Panel :heading="editing ? tr`Connection settings` : tr`Parsed as`">
        <TargetFields
          :model-value="form"
          :engines="engines"
          :is-engine-fixed="editing !== null"
          :engine-note="engineNote"
          :store="draft?.store"
          :errors="wasSubmitted ? errors : {}"
          ><Field
            v-for="key of unsavedKeys"
            :key="key"
            :label="findLabel(ATTACH_FILE_LABELS, key) ?? key"
            :hint="tr`Optional. A file containing the same secret, which Quorate reads after each restart.`"
            ><PathInput :model-value="files[key] ?? ''" @update:model-value="files[key] = $event" /></Field
        ></TargetFields>
      </Panel>
      <EngineDiscovery
        v-if="!editing && searched !== undefined"
        :key="JSON.stringify(searched)"
        v-bind="searched"
        @attach="attachFound"
      />
    </div>
    <section v-else class="examples whole">
      <h2>{{ tr`Or start from an example` }}</h2>
      <Button
        v-for="each of engines"
        :key="each.id"
        class="mono"
        size="s"
        @press="pasted.paste(addressOf(each, localEndpointOf(each), false))"
        >{{ addressOf(each, localEndpointOf(each), false) }}</Button
      >
    </section>
    <div v-if="loaded && showsDetails" class="column">
      <Panel :heading="tr`Test results`">
        <template #tools
          ><Button :busy="pendingAction === 'test'" @press="test">{{ tr`Test connection` }}</Button></template
        >
        <LoadingState v-if="pendingAction !== null" :rows="3" />
        <FailureAdvice v-else-if="failure" role="alert" :failure="failure" />
        <ConnectionTestSteps v-else-if="report" :report="report" :engines="engines" @instead="testWithDetectedEngine" />
        <p v-else class="faint">
          {{
            wasSubmitted && answer?.engine === null
              ? engineNote
              : tr`The test checks each endpoint step by step and changes nothing.`
          }}
        </p>
      </Panel>
      <Panel v-if="mayBeDown" :heading="tr`Is the cluster down?`">
        <template #tools><Button :disabled="!engine" @press="submit(true)">{{ tr`Attach anyway` }}</Button></template>
        <p>
          {{
            engine
              ? tr`List every member’s address, and attach the cluster anyway. With host access, Quorate reads the logs to find out why it is down.`
              : tr`Choose the engine, and try again. The cluster can then be attached even if no member responds.`
          }}
        </p>
      </Panel>
      <Panel v-if="report?.membersFound.length" flush :heading="tr`Members to monitor`"
        ><DiscoveredMembers :report="report"
      /></Panel>
      <Panel>
        <div class="foot">
          <Field v-if="!editing" class="name" :label="tr`Name`"
            ><TextInput v-model="form.name" :placeholder="name" :maxlength="CLUSTER_NAME_CHARACTERS_MAX"
          /></Field>
          <Button variant="quiet" @press="router.back()">{{ tr`Cancel` }}</Button>
          <Button :variant="editing ? 'primary' : 'default'" type="submit" :busy="pendingAction === 'submit'">{{
            editing ? tr`Test and save` : tr`Attach`
          }}</Button>
          <template v-if="!editing">
            <Button variant="primary" :busy="pendingAction === 'setup'" @press="setUp">{{ tr`Set up` }}</Button>
            <p class="faint">
              {{
                tr`“Attach” only starts monitoring. “Set up” also configures the store, logs, host commands and logins.`
              }}
            </p>
          </template>
        </div>
      </Panel>
    </div>
    <ConfirmDialog
      v-model:open="isErasing"
      :title="tr`Delete the stored secret?`"
      :description="tr`Quorate cannot restore the secret. You would have to enter it again.`"
      :confirm="tr`Test and save`"
      @confirm="submit()"
    />
  </form>
</template>

<style scoped>
.attach {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-4);
  align-items: start;
  max-width: 1360px;
  margin: 0 auto;
  padding: var(--space-4);
}
.guides {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-1) var(--space-4);
  margin-left: auto;
}
.head {
  grid-column: 1 / -1;
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: var(--space-1) var(--space-3);
}
.column {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-4);
}
.whole {
  grid-column: 1 / -1;
}
.examples {
  display: flex;
  flex-wrap: wrap;
  gap: var(--space-2);
}
.examples h2 {
  width: 100%;
}
.foot {
  display: flex;
  flex-wrap: wrap;
  align-items: flex-end;
  justify-content: flex-end;
  gap: var(--space-2);
}
.name,
.foot > p {
  flex: 1 1 100%;
}
@media (max-width: 860px) {
  .attach {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>

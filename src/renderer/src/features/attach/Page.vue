<script setup lang="ts">
/** Attach a cluster that others run, or give the credentials of one again. */
import { computed, onMounted, reactive, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import type { TargetField } from '../../../../contract/engines'
import type { Failure } from '../../../../core/base'
import { useClusters, useConsole, useEngines, useFailure, useRequest, useSystem, useToasts } from '../../composables'
import { Button, FailureNotice, Field, LoadingState, Panel, Segmented, Select, Switch, TextInput } from '../../ui'
import PemField from './PemField.vue'
import ProbeSteps from './ProbeSteps.vue'
import { EMPTY_FORM, errorsOf, formOf, targetOf, type FormErrors } from './model'

const props = defineProps<{ clusterId?: string }>()
const { t } = useI18n()
const tellFailure = useFailure()
const router = useRouter()
const client = useConsole()
const clusters = useClusters()
const system = useSystem()
const toasts = useToasts()
const form = reactive({ ...EMPTY_FORM })
const engines = useEngines()
const engine = computed(() => engines.value.find(({ id }) => id === form.engine) ?? engines.value[0])
const takes = (...fields: TargetField[]): boolean => fields.some((field) => engine.value?.fields.includes(field))
const editing = computed(() => (props.clusterId === undefined ? null : clusters.byId(props.clusterId)))
const shownErrors = ref<FormErrors>({})
const tried = ref(false)
const loaded = ref(props.clusterId === undefined)
const probe = useRequest((signal: AbortSignal) => client.call('engines.probe', { target: targetOf(form) }, { signal }))
const attach = useRequest((signal: AbortSignal) => client.call('engines.attach', { name: form.name.trim(), target: targetOf(form) }, { signal }))
const save = useRequest((signal: AbortSignal, clusterId: string) => client.call('engines.authenticate', { clusterId, target: targetOf(form) }, { signal }))
const notLoaded = shallowRef<Failure | null>(null)
const failure = computed<Failure | null>(() => notLoaded.value ?? attach.failure.value ?? save.failure.value ?? probe.failure.value)
const busy = computed(() => attach.busy.value || save.busy.value)
const errorText = (field: keyof FormErrors): string | null => {
  const error = shownErrors.value[field]
  return error ? t(`attach.errors.${error.key}`, { text: error.text ?? '' }) : null
}
const check = (named: boolean): boolean => {
  tried.value = true
  shownErrors.value = errorsOf(form, named)
  return Object.keys(shownErrors.value).length === 0
}
watch(form, () => { if (tried.value) shownErrors.value = errorsOf(form, editing.value === null) })

onMounted(async () => {
  if (props.clusterId === undefined) return
  const result = await client.call('engines.target', { clusterId: props.clusterId })
  if (result.ok) Object.assign(form, formOf(result.value.target))
  else notLoaded.value = result.error
  loaded.value = true
})
const test = (): void => { if (check(false)) void probe.run() }
async function submit(): Promise<void> {
  if (!check(editing.value === null)) return
  if (props.clusterId !== undefined) {
    const result = await save.run(props.clusterId)
    if (!result?.ok) return
    toasts.show(t('attach.saved', { name: editing.value?.name ?? '' }))
    return void router.push({ name: 'topology', params: { clusterId: props.clusterId } })
  }
  const result = await attach.run()
  if (!result?.ok) return
  toasts.show(t('attach.attached', { name: result.value.name }))
  await router.push({ name: 'topology', params: { clusterId: result.value.id } })
}
</script>

<template>
  <form class="attach" novalidate @submit.prevent="submit">
    <header class="head">
      <h1>{{ editing ? t('attach.editTitle', { name: editing.name }) : t('attach.title') }}</h1>
      <p class="intro">{{ t('attach.intro') }}</p>
    </header>
    <LoadingState v-if="!loaded" />
    <Panel v-else class="form">
      <div class="fields">
        <Field v-if="!editing" :label="t('attach.name')" required :error="errorText('name')"><TextInput v-model="form.name" :placeholder="t('attach.namePlaceholder')" :maxlength="60" /></Field>
        <Field v-if="!editing && engines.length > 1" :label="t('attach.engine')">
          <Select :model-value="engine?.id ?? ''" :options="engines.map(({ id, name }) => ({ value: id, text: name }))" @update:model-value="form.engine = $event" />
        </Field>
        <Field :label="t('attach.endpoints')" required :hint="t('attach.endpointsHint')" :error="errorText('endpoints')">
          <TextInput v-model="form.endpoints" mono :rows="3" :placeholder="engine && `127.0.0.1:${engine.defaultPort}`" />
        </Field>
        <Field :label="t('attach.via')" :hint="t('attach.viaHint')"><TextInput v-model="form.via" mono placeholder="db1" :maxlength="1024" /></Field>
        <div v-if="takes('ca', 'certificate')" class="choice">
          <span class="label">{{ t('attach.security') }}</span>
          <Segmented v-model="form.transport" :label="t('attach.security')" :options="[{ value: 'plain', text: t('attach.plain') }, { value: 'tls', text: t('attach.tls') }]" />
        </div>
        <template v-if="form.transport === 'tls'">
          <PemField v-model="form.ca" :label="t('attach.ca')" :hint="t('attach.caHint')" :error="errorText('ca')" />
          <PemField v-if="takes('certificate')" v-model="form.certificate" :label="t('attach.certificate')" :hint="t('attach.pemHint')" :error="errorText('certificate')" />
          <PemField v-if="takes('key')" v-model="form.key" :label="t('attach.key')" :hint="t('attach.pemHint')" :error="errorText('key')" />
          <Field v-if="takes('serverName')" :label="t('attach.serverName')" :hint="t('attach.serverNameHint')"><TextInput v-model="form.serverName" mono :maxlength="253" /></Field>
        </template>
        <Field v-if="takes('user')" :label="t('attach.auth')" inline><Switch v-model="form.withAuth" /></Field>
        <div v-if="form.withAuth" class="pair">
          <Field :label="t('attach.user')" required :error="errorText('user')"><TextInput v-model="form.user" :maxlength="256" /></Field>
          <Field :label="t('attach.password')"><TextInput v-model="form.password" type="password" autocomplete="new-password" :maxlength="4096" /></Field>
        </div>
        <p v-if="form.withAuth || form.transport === 'tls'" class="faint">{{ t(`attach.secrets.${system.status?.secretStore ?? 'memory-only'}`) }}</p>
      </div>
      <div class="foot">
        <Button :busy="probe.busy.value" @press="test">{{ probe.busy.value ? t('attach.testing') : t('attach.test') }}</Button>
        <span class="space" />
        <Button variant="quiet" @press="router.back()">{{ t('attach.cancel') }}</Button>
        <Button variant="primary" type="submit" :busy="busy">{{ editing ? t('attach.save') : busy ? t('attach.attaching') : t('attach.attach') }}</Button>
      </div>
    </Panel>
    <Panel class="report" :heading="t('attach.report.title')">
      <FailureNotice v-if="failure" severity="critical" :words="failure && tellFailure(failure)" />
      <LoadingState v-else-if="probe.busy.value" :rows="3" />
      <ProbeSteps v-else-if="probe.value.value" :report="probe.value.value" />
      <p v-else class="faint">{{ t('attach.report.idle') }}</p>
    </Panel>
  </form>
</template>

<style scoped>
.attach { display: grid; grid-template-columns: minmax(0, 5fr) minmax(0, 4fr); gap: var(--space-4); align-items: start; max-width: 1080px; margin: 0 auto; padding: max(var(--space-4), 50vh - 340px) var(--space-4) var(--space-4); }
.head { grid-column: 1 / -1; }
.intro { color: var(--text-2); }
.fields { display: grid; gap: var(--space-4); }
.choice { display: flex; align-items: center; justify-content: space-between; gap: var(--space-3); }
.label { font-weight: var(--weight-medium); }
.pair { display: grid; grid-template-columns: repeat(auto-fit, minmax(180px, 1fr)); gap: var(--space-3); }
.foot { display: flex; flex-wrap: wrap; gap: var(--space-2); margin: var(--space-4) calc(-1 * var(--space-3)) calc(-1 * var(--space-3)); padding: var(--space-3); border-top: 1px solid var(--line); }
.space { flex: 1; }
@media (max-width: 860px) { .attach { grid-template-columns: minmax(0, 1fr); } }
</style>

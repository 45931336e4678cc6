<script setup lang="ts">
/** Attach a cluster that others run, or give the credentials of one again. */
import { computed, onMounted, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRoute, useRouter } from 'vue-router'
import { PASTED_CHARACTERS_MAX, THROUGH_HOST_TIMEOUT_MS } from '../../../../contract/attaching'
import { addressOf, type ProbeReport, type ProbeStep } from '../../../../contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '../../../../contract/fields'
import type { Failure, Result } from '../../../../core/base'
import { lineOf, useClusters, useConsole, useFailure, useToasts } from '../../composables'
import Remedy from '../../composables/engines/Remedy.vue'
import WhatRuns from '../../composables/engines/WhatRuns.vue'
import { Button, Field, LoadingState, Panel, TextInput } from '../../ui'
import MembersFound from './MembersFound.vue'
import { errorsOf, formOf, usualName } from './model'
import ProbeSteps from './ProbeSteps.vue'
import TargetFields from './TargetFields.vue'
import { useAttachForm } from './useAttachForm'

const props = defineProps<{ clusterId?: string }>()
const PATIENT = { timeoutMs: THROUGH_HOST_TIMEOUT_MS }
const { t } = useI18n()
const tellFailure = useFailure()
const [route, router] = [useRoute(), useRouter()]
const client = useConsole()
const clusters = useClusters()
const toasts = useToasts()
const { form, engines, engine, pasted, answer, isAsking, complete, request } = useAttachForm()
const editing = computed(() => (props.clusterId === undefined ? null : clusters.byId(props.clusterId)))
const loaded = ref(props.clusterId === undefined)
const tried = ref(false)
const doing = ref<'test' | 'submit' | null>(null)
const failure = shallowRef<Failure | null>(null)
const report = shallowRef<ProbeReport | null>(null)
const errors = computed(() => errorsOf(form, engine.value))
const draft = computed(() => pasted.understood.value?.draft)
/** The engine's own name for the cluster at these endpoints, once a test has found it. */
const ownName = ref<string>()
watch(
  () => `${form.engine} ${form.endpoints} ${form.via}`,
  () => {
    ownName.value = undefined
  },
)
const name = computed(() => {
  const isFree = !clusters.list?.some((each) => each.name === ownName.value)
  return (isFree && ownName.value) || (draft.value?.name?.slice(0, CLUSTER_NAME_CHARACTERS_MAX) ?? usualName(form))
})
const pasteError = computed(() => (pasted.failure.value ? lineOf(tellFailure(pasted.failure.value)) : null))
const pasteHint = computed(() => {
  if (draft.value?.ignored) return t('attach.paste.ignored', { names: draft.value.ignored.join(', ') })
  return t(
    pasted.text.value.trim() !== '' && draft.value && Object.keys(draft.value).length === 0
      ? 'attach.paste.nothing'
      : 'attach.paste.hint',
  )
})
const engineNote = computed(() => {
  if (isAsking.value) return t('attach.port.asking')
  return answer.value
    ? t(
        answer.value.engine === null
          ? `attach.port.${answer.value.isSecure ? 'secure' : 'unknown'}`
          : 'attach.port.said',
      )
    : undefined
})
/** A report is about the target that was tried. */
watch(
  () => JSON.stringify(request.value),
  () => {
    if (doing.value === null) report.value = failure.value = null
  },
)

onMounted(async () => {
  const { address, via, sshConfig } = route.query
  Object.assign(form, typeof via === 'string' && { via }, typeof sshConfig === 'string' && { sshConfig })
  if (typeof address === 'string') pasted.paste(address)
  if (props.clusterId === undefined) return
  const result = await client.call('engines.target', { clusterId: props.clusterId })
  if (result.ok) Object.assign(form, formOf({ engine: editing.value?.kind ?? '', ...result.value.target }))
  else failure.value = result.error
  loaded.value = true
})

/** Completes and checks the form, then makes the call. Null if that did not succeed. */
async function perform<Value>(
  what: 'test' | 'submit',
  call: () => Promise<Result<Value>>,
): Promise<{ readonly value: Value } | null> {
  if (doing.value !== null) return null
  doing.value = what
  report.value = failure.value = null
  const completed = await complete()
  tried.value = true
  const result = completed?.ok
    ? engine.value && Object.keys(errors.value).length === 0
      ? await call()
      : null
    : completed
  if (result?.ok === false) failure.value = result.error
  doing.value = null
  return result?.ok ? result : null
}
async function test(): Promise<void> {
  report.value = (await perform('test', () => client.call('engines.probe', request.value, PATIENT)))?.value ?? null
  ownName.value = report.value?.clusterName
}
function testInstead({ engine: found, isSecure }: NonNullable<ProbeStep['instead']>): void {
  Object.assign(form, { engine: found }, isSecure && form.security === 'plain' && { security: 'full' })
  void test()
}
async function submit(): Promise<void> {
  const cluster = editing.value
  const done = cluster
    ? (await perform('submit', () =>
        client.call('engines.authenticate', { clusterId: cluster.id, ...request.value }, PATIENT),
      )) && cluster
    : (
        await perform('submit', () =>
          client.call('engines.attach', { name: form.name.trim() || name.value, ...request.value }, PATIENT),
        )
      )?.value
  if (!done) return
  toasts.show(t(cluster ? 'attach.saved' : 'attach.attached', { name: done.name }))
  if (route.name === 'attach' || route.name === 'credentials')
    await router.push({ name: 'topology', params: { clusterId: done.id } })
}
</script>

<template>
  <form class="attach" novalidate @submit.prevent="submit">
    <header class="head">
      <h1>{{ editing ? t('attach.editTitle', { name: editing.name }) : t('attach.title') }}</h1>
      <p class="faint">{{ t('attach.intro') }}</p>
    </header>
    <LoadingState v-if="!loaded" />
    <div v-else class="column">
      <Field v-if="!editing" :label="t('attach.paste.label')" :hint="pasteHint" :error="pasteError">
        <TextInput
          :model-value="pasted.text.value"
          mono
          :rows="4"
          :maxlength="PASTED_CHARACTERS_MAX"
          @update:model-value="pasted.paste"
        />
      </Field>
      <Panel :heading="t(editing ? 'attach.reached' : 'attach.understood')">
        <TargetFields
          :model-value="form"
          :engines="engines"
          :is-engine-fixed="editing !== null"
          :engine-note="engineNote"
          :store="draft?.store"
          :errors="tried ? errors : {}"
        />
      </Panel>
      <WhatRuns
        v-if="!editing && form.via.trim() !== ''"
        :key="`${form.via} ${form.sshConfig}`"
        :via="form.via.trim()"
        :ssh-config="form.sshConfig.trim()"
        @attach="pasted.paste"
      />
      <section v-if="!editing && pasted.text.value === ''" class="examples">
        <h2>{{ t('attach.examples') }}</h2>
        <Button
          v-for="each of engines"
          :key="each.id"
          class="mono"
          size="s"
          @press="pasted.paste(addressOf(each, `localhost:${each.defaultPort}`, false))"
          >{{ addressOf(each, `localhost:${each.defaultPort}`, false) }}</Button
        >
      </section>
    </div>
    <div v-if="loaded" class="column">
      <Panel :heading="t('attach.report.title')">
        <template #tools><Button :busy="doing === 'test'" @press="test">{{ t('attach.test') }}</Button></template>
        <LoadingState v-if="doing !== null" :rows="3" />
        <Remedy v-else-if="failure" role="alert" :failure="failure" />
        <ProbeSteps v-else-if="report" :report="report" :engines="engines" @instead="testInstead" />
        <p v-else class="faint">{{ tried && answer?.engine === null ? engineNote : t('attach.report.idle') }}</p>
      </Panel>
      <Panel v-if="report?.membersFound.length" flush :heading="t('attach.members.title')"
        ><MembersFound :report="report"
      /></Panel>
      <Panel>
        <div class="foot">
          <Field v-if="!editing" class="name" :label="t('attach.name')"
            ><TextInput v-model="form.name" :placeholder="name" :maxlength="CLUSTER_NAME_CHARACTERS_MAX"
          /></Field>
          <Button variant="quiet" @press="router.back()">{{ t('attach.cancel') }}</Button>
          <Button variant="primary" type="submit" :busy="doing === 'submit'">{{
            editing ? t('attach.save') : t('attach.attach')
          }}</Button>
        </div>
      </Panel>
    </div>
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
.name {
  flex: 1 1 160px;
}
@media (max-width: 860px) {
  .attach {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>

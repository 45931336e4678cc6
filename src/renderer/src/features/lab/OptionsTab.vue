<script setup lang="ts">
/**
 * The life of the cluster, its processes, its members and what they run with. Its commands and dialogs also work while
 * it is not shown.
 */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { LifeBuoy, Play, Plus, Shuffle, SlidersHorizontal, Square, Trash2 } from 'lucide-vue-next'
import { isUnderWay } from '../../../../contract/operations'
import { lineOf, useClusters, useCommands, useDerivation, useFailure, useTime, useToasts } from '../../composables'
import {
  askingOf,
  canChangeMembers,
  isLed,
  memberActionsFor,
  supports,
  type Asking,
  type MemberAction,
} from '../../composables/sandbox/membership'
import MemberDialog from '../../composables/sandbox/MemberDialog.vue'
import type { Sandbox } from '../../composables/sandbox/useSandbox'
import { Badge, Button, ConfirmDialog, Notice, Panel } from '../../ui'
import type { DrawingNode } from '../../ui/drawing/glyphs'
import NodeList from './NodeList.vue'
import OptionsDialog from './OptionsDialog.vue'
import OptionsPanel from './OptionsPanel.vue'

const props = defineProps<{ clusterId: string; sandbox: Sandbox; nodes: readonly DrawingNode[]; isShown: boolean }>()
const { t } = useI18n()
const router = useRouter()
const time = useTime()
const toasts = useToasts()
const tellFailure = useFailure()
const clusters = useClusters()
const derivation = useDerivation(() => props.clusterId)

const info = computed(() => clusters.byId(props.clusterId))
const phase = computed(() => props.sandbox.state.value?.phase ?? null)
const held = computed(() => !props.sandbox.canAct.value)
const notRunning = computed(() => held.value || phase.value !== 'running')

const lying = computed(
  () => new Set(props.sandbox.faults.value.flatMap(({ fault }) => (fault.kind === 'lying' ? [fault.nodeId] : []))),
)
const asking = ref<Asking | null>(null)
const topologyNodes = computed(() => derivation.value?.topology.nodes ?? [])
const isBusy = computed(() => isUnderWay(props.sandbox.state.value?.operation ?? null))
const canHandOn = computed(() => !notRunning.value && isLed(topologyNodes.value))
const changeable = computed(() => canChangeMembers(props.sandbox.protocol.value) && phase.value !== 'stopped')
function memberActions(nodeId: string): readonly MemberAction[] {
  const node = topologyNodes.value.find((each) => each.id === nodeId)
  return node && phase.value === 'running' && !isBusy.value
    ? memberActionsFor(
        node,
        topologyNodes.value,
        props.sandbox.protocol.value,
        props.sandbox.state.value?.shards !== undefined,
      )
    : []
}

const askingOptions = ref<'change' | 'goOn' | null>(null)
const optionsFixed = computed(
  () => held.value || (phase.value !== 'running' && phase.value !== 'stopped') || isBusy.value,
)

useCommands(
  computed(() => {
    const group = info.value?.name ?? ''
    if (held.value) return []
    return [
      ...(changeable.value
        ? [
            {
              id: 'lab.member.add',
              text: t('lab.members.add'),
              group,
              run: () => void (asking.value = { kind: 'add' }),
            },
            ...(canHandOn.value
              ? [
                  {
                    id: 'lab.transfer',
                    text: t('lab.members.transfer'),
                    group,
                    run: () => void (asking.value = { kind: 'transfer' as const, nodeId: null }),
                  },
                ]
              : []),
          ]
        : []),
      ...(optionsFixed.value
        ? []
        : [
            {
              id: 'lab.options',
              text: `${t('options.title')}: ${t('options.change')}`,
              group,
              run: () => void (askingOptions.value = 'change'),
            },
          ]),
    ]
  }),
)

const confirming = ref(false)
const deleting = ref(false)
const deleteError = ref<string | null>(null)
async function remove(): Promise<void> {
  const name = info.value?.name ?? ''
  deleting.value = true
  const result = await props.sandbox.remove(name)
  deleting.value = false
  if (!result.ok) return void (deleteError.value = lineOf(tellFailure(result.error)))
  confirming.value = false
  toasts.show(t('lab.life.deleted', { name }))
  await router.push('/')
}
</script>

<template>
  <div v-if="isShown" class="tab">
    <Notice v-if="!time.isLive">{{ t('cockpit.presentOnly') }}</Notice>
    <div v-else class="life" role="toolbar" :aria-label="t('lab.life.label')">
      <Badge v-if="phase" :tone="phase === 'running' ? 'ok' : 'unknown'">{{ t(`lab.phases.${phase}`) }}</Badge>
      <Button
        v-if="phase === 'stopped'"
        variant="primary"
        :disabled="held"
        :busy="sandbox.busy.value.has('life')"
        @press="sandbox.start"
        ><template #icon><Play :size="14" aria-hidden="true" /></template>{{ t('lab.life.start') }}</Button
      >
      <Button
        v-else
        :disabled="held || phase !== 'running'"
        :busy="sandbox.busy.value.has('life')"
        @press="sandbox.stop"
        ><template #icon><Square :size="14" aria-hidden="true" /></template>{{ t('lab.life.stop') }}</Button
      >
      <template v-if="changeable">
        <Button :disabled="notRunning || isBusy" @press="asking = { kind: 'add' }"
          ><template #icon><Plus :size="14" aria-hidden="true" /></template>{{ t('lab.members.add') }}</Button
        >
        <Button
          v-if="supports(sandbox.protocol.value, 'transfer-leadership')"
          :disabled="!canHandOn"
          @press="asking = { kind: 'transfer', nodeId: null }"
          ><template #icon><Shuffle :size="14" aria-hidden="true" /></template>{{ t('lab.members.transfer') }}</Button
        >
        <Button
          v-if="
            (derivation?.state === 'no-quorum' || derivation?.shards?.configuration.state === 'lost') &&
            supports(sandbox.protocol.value, 'recover')
          "
          variant="danger"
          :disabled="notRunning"
          @press="asking = { kind: 'recover' }"
          ><template #icon><LifeBuoy :size="14" aria-hidden="true" /></template>{{ t('lab.members.recover') }}</Button
        >
      </template>
      <span class="space" />
      <Button variant="danger" :disabled="held" @press="confirming = true"
        ><template #icon><Trash2 :size="14" aria-hidden="true" /></template>{{ t('lab.life.delete') }}</Button
      >
    </div>
    <Panel v-if="time.isLive" :heading="t('lab.nodes.heading')" flush>
      <NodeList
        :nodes="sandbox.state.value?.nodes ?? []"
        :drawn="nodes"
        :busy="sandbox.busy.value"
        :disabled="held"
        :liars="lying"
        :member-actions="memberActions"
        @act="(id, action) => sandbox.node(id, action)"
        @member="(id, action) => (asking = askingOf(action, id))"
      />
    </Panel>
    <Panel v-if="sandbox.state.value" :heading="t('options.heading')" flush>
      <template v-if="sandbox.state.value.options" #tools>
        <Button size="s" :disabled="optionsFixed" @press="askingOptions = 'change'"
          ><template #icon><SlidersHorizontal :size="13" aria-hidden="true" /></template
          >{{ t('options.change') }}</Button
        >
      </template>
      <OptionsPanel
        :state="sandbox.state.value"
        :is-live="time.isLive"
        :disabled="held"
        @go-on="askingOptions = 'goOn'"
      />
    </Panel>
  </div>
  <MemberDialog
    v-model="asking"
    :sandbox="sandbox"
    :cluster="info?.name ?? ''"
    :critical="info?.critical ?? false"
    :members="topologyNodes"
  />
  <OptionsDialog
    v-if="sandbox.state.value"
    v-model="askingOptions"
    :sandbox="sandbox"
    :state="sandbox.state.value"
    :cluster="info?.name ?? ''"
    :critical="info?.critical ?? false"
  />
  <ConfirmDialog
    v-model:open="confirming"
    :title="t('lab.life.deleteTitle', { name: info?.name ?? '' })"
    :description="t('lab.life.deleteText')"
    :confirm="t('lab.life.deleteConfirm')"
    :type-name="info?.name ?? ''"
    :busy="deleting"
    :error="deleteError"
    @confirm="remove"
    @cancel="deleteError = null"
  />
</template>

<style scoped>
.tab {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  padding-bottom: var(--space-3);
}
.life {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2);
}
.space {
  flex: 1;
}
</style>

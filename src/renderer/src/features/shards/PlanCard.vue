<script setup lang="ts">
/** Previews a change before it is started. */
import { computed, onMounted, useTemplateRef } from 'vue'
import type { ShardChange, ShardsPlan } from '#contract/shards'
import type { Failure } from '#core/base'
import type { ShardMove } from '#core/observe'
import { useFailureFormatter, useFormat } from '../../composables'
import CommandLine from '../../components/shards/CommandLine.vue'
import { Button, FailureNotice, Panel, Spinner } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { PLAN_TITLES } from './labels'
import { argumentsOf } from './model'
import MoveBar from './MoveBar.vue'

const props = defineProps<{
  name: string
  change: ShardChange
  plan: ShardsPlan | null
  moves: readonly ShardMove[]
  failure: Failure | null
  busy: boolean
}>()
defineEmits<{ start: []; discard: [] }>()
const [format, describeFailure] = [useFormat(), useFailureFormatter()]
const panel = useTemplateRef<{ $el: HTMLElement }>('panel')
onMounted(() => panel.value?.$el.focus())
const title = computed(() => {
  const { change } = props
  if (change.kind === 'remove') return tr`Plan: remove group ${change.group}`
  if (change.kind === 'move') return tr`Plan: move slots to group ${change.to}`
  return labelIn(PLAN_TITLES, change.kind)
})
</script>

<template>
  <Panel
    ref="panel"
    class="plan"
    tabindex="-1"
    :heading="title"
    :note="tr`nothing has changed yet`"
    @keydown.esc="$emit('discard')"
  >
    <template #tools>
      <Button size="s" @press="$emit('discard')">{{ tr`Discard` }}</Button>
      <Button
        size="s"
        variant="primary"
        :disabled="plan === null || plan.refused !== null"
        :busy="busy"
        @press="$emit('start')"
        >{{ tr.context('shards')`Start` }}</Button
      >
    </template>
    <div class="q-stack">
      <p v-if="change.kind === 'balance' && failure?.code === 'nothing-to-do'">
        {{
          tr.context(
            'shards',
          )`Nothing to balance: no group exceeds its slot limit, and replicas and leaders are evenly spread.`
        }}
      </p>
      <FailureNotice v-else-if="failure" :words="describeFailure(failure)" />
      <Spinner v-else-if="plan === null" />
      <template v-if="plan && plan.refused === null">
        <p>
          <b class="lead">{{
            plan.slots === 0
              ? tr`No slots will move`
              : plan.slots === 1
                ? tr`${format.number(plan.slots)} slot will move`
                : tr`${format.number(plan.slots)} slots will move`
          }}</b>
          {{
            plan.bytes === null || plan.likelyMs === null
              ? tr`The size of these slots is unknown.`
              : tr`About ${format.bytes(plan.bytes)} will be copied, which should take about ${format.duration(Math.max(1_000, plan.likelyMs))}. Clients can keep writing.`
          }}
        </p>
        <MoveBar v-if="moves.length > 0" :moves="moves" />
        <ul
          v-if="plan.added.length + plan.removed.length + plan.replicas.length + plan.leaders.length > 0"
          class="more"
        >
          <li v-for="{ group, members } of plan.added" :key="`a${group}`">
            {{ tr`Group ${group} will start on ${members.join(', ')}.` }}
          </li>
          <li v-for="group of plan.removed" :key="`e${group}`">
            {{ tr`Group ${group} will be removed once it has no slots.` }}
          </li>
          <li v-for="{ group, from, to } of plan.replicas" :key="`r${group}`">
            {{ tr`Group ${group} will change its members from ${from.join(', ')} to ${to.join(', ')}.` }}
          </li>
          <li v-for="{ group, to } of plan.leaders" :key="`l${group}`">
            {{ tr`${to} will lead group ${group}.` }}
          </li>
        </ul>
      </template>
      <CommandLine :words="['cluster', 'shards', name, ...argumentsOf(change)]" />
    </div>
  </Panel>
</template>

<style scoped>
.plan {
  border: 1px dashed var(--accent);
}
.lead {
  margin-right: var(--space-2);
  font-size: var(--figure-m);
  font-weight: var(--weight-strong);
}
.more {
  color: var(--text-2);
}
</style>

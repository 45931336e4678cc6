<script setup lang="ts">
/** What clients did during an incident or a run. It takes no space unless there is something to say. */
import { computed } from 'vue'
import { wordFinding } from '#contract/activity-fields'
import { hasLeftBehind, relevantFindings, type ActivitySubject } from '#contract/activity-periods'
import { useFormat, useTime } from '../../composables'
import { REFRESH_MS, useActivityReport } from '../../composables/activity/useActivityReport'
import { Badge, Panel } from '../../ui'
import { tr } from '../../ui/i18n'
import ActivityFindings from './ActivityFindings.vue'

const props = defineProps<{ subjectAt: (nowMs: number) => ActivitySubject | null }>()
defineEmits<{ leave: [] }>()
const [format, time] = [useFormat(), useTime()]
const nowMs = computed(() => REFRESH_MS * Math.ceil(time.knownUntilMs / REFRESH_MS))
const subject = computed(() => props.subjectAt(nowMs.value))
const { report } = useActivityReport(() => subject.value?.query ?? null)
const shown = computed(() => {
  const [about, read] = [subject.value, report.value]
  if (!about || !read) return null
  const findings = relevantFindings(about, read)
  const { clusterId, fromMs, toMs } = about.query
  return {
    findings: findings.map((each) => wordFinding(each, read, format.value.when)),
    isLeftBehind: hasLeftBehind(findings),
    link: { name: 'health', params: { clusterId }, query: { from: fromMs, to: toMs } },
  }
})
</script>

<template>
  <Panel v-if="shown?.findings.length" :heading="tr`What clients did`">
    <template #tools>
      <Badge v-if="shown.isLeftBehind" tone="risk">{{ tr`Not all followed` }}</Badge>
      <RouterLink class="q-link" :to="shown.link" @click="$emit('leave')">{{ tr`Show in Health` }}</RouterLink>
    </template>
    <ActivityFindings :findings="shown.findings" />
  </Panel>
</template>

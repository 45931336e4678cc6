<script setup lang="ts">
/** The check of the installation, as `quorate doctor`. */
import { computed } from 'vue'
import { isProblem, worstFirst } from '#contract/doctor'
import { useConsole, useFailureFormatter, useMessageFormatter, useRequest } from '../../composables'
import { Button, FailureNotice, Notice, Panel } from '../../ui'
import { tr } from '../../ui/i18n'

const SEVERITIES = { critical: 'critical', warning: 'warning', unknown: 'info', ok: 'info' } as const
const client = useConsole()
const formatFailure = useFailureFormatter()
const formatMessage = useMessageFormatter()
const { run, busy, failure, value } = useRequest((signal) => client.call('doctor.check', {}, { signal }))
const findings = computed(() => worstFirst(value.value?.findings ?? []))
const open = computed(() => findings.value.filter(({ status }) => status !== 'ok'))
const passed = computed(() => findings.value.filter(({ status }) => status === 'ok'))
const problems = computed(() => findings.value.filter(isProblem).length)
</script>

<template>
  <Panel :heading="tr`Installation check`">
    <div class="doctor">
      <p class="faint">
        {{
          tr`Checks the disk, database, clock, certificates, secrets, receivers and logins. Nothing is changed or sent.`
        }}
      </p>
      <div><Button :busy="busy" @press="run()">{{ tr`Check now` }}</Button></div>
      <FailureNotice v-if="failure" :title="tr`Could not check the installation`" :words="formatFailure(failure)" />
      <template v-else-if="value">
        <p role="status">{{ problems === 0 ? tr`No fault was found.` : tr`Faults found: ${problems}` }}</p>
        <Notice
          v-for="({ status, subject, sentence, remedy }, index) in open"
          :key="index"
          :severity="SEVERITIES[status]"
          :title="subject ?? ''"
        >
          {{ formatMessage(sentence) }}
          <template v-if="remedy" #detail>{{ formatMessage(remedy) }}</template>
        </Notice>
        <details v-if="passed.length > 0">
          <summary>{{ tr`Checks passed: ${passed.length}` }}</summary>
          <p v-for="({ subject, sentence }, index) in passed" :key="index">
            <b>{{ subject }}</b> {{ formatMessage(sentence) }}
          </p>
        </details>
      </template>
    </div>
  </Panel>
</template>

<style scoped>
.doctor {
  display: grid;
  gap: var(--space-2);
  overflow-wrap: anywhere;
}
details p {
  margin-top: var(--space-1);
}
</style>

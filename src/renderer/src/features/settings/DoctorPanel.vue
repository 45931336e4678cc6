<script setup lang="ts">
/** The check of the installation, as `quorate doctor`. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isProblem, worstFirst } from '#contract/doctor'
import { useConsole, useFailureFormatter, useMessageFormatter, useRequest } from '../../composables'
import { Button, FailureNotice, Notice, Panel } from '../../ui'

const SEVERITIES = { critical: 'critical', warning: 'warning', unknown: 'info', ok: 'info' } as const
const { t } = useI18n()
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
  <Panel :heading="t('checkup.title')">
    <div class="doctor">
      <p class="faint">{{ t('checkup.hint') }}</p>
      <div><Button :busy="busy" @press="run()">{{ t('checkup.run') }}</Button></div>
      <FailureNotice v-if="failure" :title="t('checkup.failed')" :words="formatFailure(failure)" />
      <template v-else-if="value">
        <p role="status">{{ t(problems === 0 ? 'checkup.none' : 'checkup.found', { n: problems }) }}</p>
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
          <summary>{{ t('checkup.passed', { n: passed.length }) }}</summary>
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

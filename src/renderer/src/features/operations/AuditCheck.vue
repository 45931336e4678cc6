<script setup lang="ts">
/** Verifies the hash chain of the whole audit log, optionally against a head that was noted earlier. */
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useConsole, useFailureFormatter, useFormat, useRequest } from '../../composables'
import { Button, CopyButton, FailureNotice, Field, Notice, Panel, TextInput } from '../../ui'

const { t } = useI18n()
const format = useFormat()
const formatFailure = useFailureFormatter()
const client = useConsole()
const typedHead = ref('')
const head = computed(() => typedHead.value.trim().toLowerCase())
const isValid = computed(() => /^([0-9a-f]{64})?$/.test(head.value))
const {
  run,
  value: verdict,
  busy,
  failure,
} = useRequest((signal) => client.call('audit.verify', head.value === '' ? {} : { head: head.value }, { signal }))
function verify(): void {
  verdict.value = null
  if (isValid.value) void run()
}
</script>

<template>
  <Panel :heading="t('operations.verify.heading')" :note="t('operations.verify.note')">
    <div class="check">
      <Field :label="t('operations.verify.head')" :error="isValid ? null : t('operations.verify.invalid')">
        <div class="line">
          <TextInput v-model="typedHead" mono :placeholder="t('operations.verify.headHint')" @enter="verify" />
          <Button :busy="busy" :disabled="!isValid" @press="verify">{{ t('operations.verify.run') }}</Button>
        </div>
      </Field>
      <FailureNotice v-if="failure" :words="formatFailure(failure)" />
      <Notice v-else-if="verdict?.fault" severity="critical" :title="t('operations.verify.broken')">{{
        t(`operations.verify.faults.${verdict.fault.kind}`, { line: format.number(verdict.fault.line) })
      }}</Notice>
      <Notice v-else-if="verdict" :title="t('operations.verify.intact')">
        {{ t('operations.verify.entries', { count: format.number(verdict.entries) }, verdict.entries) }}
        <template v-if="verdict.head !== null" #detail
          >{{ t('operations.verify.noteHead') }} <code>{{ verdict.head }}</code></template
        >
        <template v-if="verdict.head !== null" #actions
          ><CopyButton :text="verdict.head" :label="t('operations.verify.copy')"
        /></template>
      </Notice>
      <Notice
        v-if="verdict?.redaction && !verdict.fault"
        :severity="verdict.redaction.isAfterHead ? 'warning' : 'info'"
      >
        {{ t('operations.verify.redacted', { lines: verdict.redaction.lines.join(', ') }) }}
        <template v-if="verdict.redaction.isAfterHead" #detail>{{ t('operations.verify.olderHead') }}</template>
      </Notice>
    </div>
  </Panel>
</template>

<style scoped>
.check {
  display: grid;
  gap: var(--space-2);
}
.line {
  display: grid;
  grid-template-columns: minmax(0, 540px) max-content;
  gap: var(--space-2);
}
</style>

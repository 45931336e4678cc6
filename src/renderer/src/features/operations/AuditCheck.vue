<script setup lang="ts">
/** Verifies the hash chain of the whole audit log, optionally against a head that was noted earlier. */
import { computed, ref } from 'vue'
import { useConsole, useFailureFormatter, useFormat, useRequest } from '../../composables'
import { Button, CopyButton, FailureNotice, Field, Notice, Panel, TextInput } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { verifyFaultLabels } from './labels'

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
  <Panel :heading="tr`Integrity`" :note="tr`Each entry is chained to the previous one by its hash.`">
    <div class="check">
      <Field :label="tr`Earlier head hash`" :error="isValid ? null : tr`A head hash must have 64 hexadecimal digits.`">
        <div class="line">
          <TextInput
            v-model="typedHead"
            mono
            :placeholder="tr`Optional; detects entries removed from the end of the log`"
            @enter="verify"
          />
          <Button :busy="busy" :disabled="!isValid" @press="verify">{{ tr`Verify` }}</Button>
        </div>
      </Field>
      <FailureNotice v-if="failure" :words="formatFailure(failure)" />
      <Notice v-else-if="verdict?.fault" severity="critical" :title="tr`The audit log has been altered.`">{{
        labelIn(verifyFaultLabels(format.number(verdict.fault.line)), verdict.fault.kind)
      }}</Notice>
      <Notice v-else-if="verdict" :title="tr`The audit log is intact.`">
        {{
          verdict.entries === 1
            ? tr`${format.number(verdict.entries)} entry was checked.`
            : tr`${format.number(verdict.entries)} entries were checked.`
        }}
        <template v-if="verdict.head !== null" #detail
          >{{ tr`Store this head hash elsewhere, to verify against it later:` }}
          <code>{{ verdict.head }}</code></template
        >
        <template v-if="verdict.head !== null" #actions
          ><CopyButton :text="verdict.head" :label="tr`Copy the head hash`"
        /></template>
      </Notice>
      <Notice
        v-if="verdict?.redaction && !verdict.fault"
        :severity="verdict.redaction.isAfterHead ? 'warning' : 'info'"
      >
        {{
          tr`Secrets that an earlier release wrote were removed from these lines: ${verdict.redaction.lines.join(', ')}.`
        }}
        <template v-if="verdict.redaction.isAfterHead" #detail>{{
          tr`Your head hash is older, and does not vouch for them or for the lines before them. Store the new one.`
        }}</template>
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

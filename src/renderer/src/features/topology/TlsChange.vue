<script setup lang="ts">
/** The certificate that a member shows in place of the trusted one, and the button that accepts it. */
import type { TlsChange } from '#core/observation'
import { useAccess, useConsole, useRequest, useToasts } from '../../composables'
import FailureAdvice from '../../components/engines/FailureAdvice.vue'
import { Button, Notice } from '../../ui'
import { labelIn, tr } from '../../ui/i18n'
import { TLS_SIDE_LABELS } from './labels'

const props = defineProps<{ clusterId: string; name: string; change: TlsChange }>()
const access = useAccess()
const client = useConsole()
const toasts = useToasts()
const {
  run: trust,
  busy,
  failure,
} = useRequest(async (_signal, fingerprint: string) => {
  const { clusterId, name, change } = props
  const result = await client.call('engines.trust', { clusterId, endpoint: change.endpoint, fingerprint })
  if (result.ok) toasts.show(tr`The certificate of ${name} is now trusted`)
  return result
})
</script>

<template>
  <div class="change">
    <Notice severity="warning">{{
      change.after
        ? change.isUnproven
          ? tr`This member’s new certificate names the same issuer, but nothing proves that. Operations need your trust.`
          : tr`This member shows a certificate that is not trusted. Compare its fingerprint with the one on the server.`
        : tr`This member no longer offers TLS. Enable it there again, or disable TLS in the cluster’s address.`
    }}</Notice>
    <dl>
      <template v-for="side in ['before', 'after'] as const" :key="side">
        <template v-if="change[side]">
          <dt>{{ labelIn(TLS_SIDE_LABELS, side) }}</dt>
          <dd>{{ change[side].issuer }}<code>{{ change[side].fingerprint }}</code></dd>
        </template>
      </template>
    </dl>
    <Button
      v-if="change.after && access.canAll('admin')"
      size="s"
      :busy="busy"
      @press="trust(change.after.fingerprint)"
      >{{ tr`Trust the new certificate` }}</Button
    >
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
  </div>
</template>

<style scoped>
.change {
  display: grid;
  justify-items: start;
  gap: var(--space-2);
}
dl,
dd {
  margin: 0;
  overflow-wrap: anywhere;
}
dt {
  font-weight: 600;
}
dd + dt {
  margin-top: var(--space-2);
}
code {
  display: block;
  /* Eleven bytes, so that none is split. */
  max-width: 33.5ch;
}
</style>

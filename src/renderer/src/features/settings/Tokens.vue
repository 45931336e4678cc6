<script setup lang="ts">
/** Lists, creates and revokes access tokens. */
import { computed, ref, shallowRef, useTemplateRef } from 'vue'
import { isGranted, TOKEN_ROLES, USER_NAME, type NewToken, type TokenRole, type TokenInfo } from '#contract/access'
import { fullNameOf } from '#contract/sites'
import { isSameName } from '#core/base'
import FormDialog from '../../components/editing/FormDialog.vue'
import {
  failureTextWithDetail,
  useClusters,
  useConsole,
  useFailureFormatter,
  useRequest,
  useSites,
} from '../../composables'
import DeclaredBadge from '../../components/config/DeclaredBadge.vue'
import {
  Button,
  ConfirmDialog,
  CopyButton,
  FailureNotice,
  Field,
  LoadingState,
  Notice,
  Panel,
  Select,
  TextInput,
} from '../../ui'
import AddButton from '../../components/editing/AddButton.vue'
import DisabledBadge from '../../components/editing/DisabledBadge.vue'
import ResourceActions from '../../components/editing/ResourceActions.vue'
import { ACCESS_ROLE_LABELS } from '../../composables/labels/settings'
import { labelIn, locale, tr } from '../../ui/i18n'

const DAY_MS = 86_400_000
/** In days. 0: until it is revoked. */
const VALIDITIES = ['1', '7', '30', '90', '365', '0'] as const
const client = useConsole()
const clusters = useClusters()
const sites = useSites()
const formatFailure = useFailureFormatter()
const { run: load, value: all, failure: listFailure } = useRequest(() => client.call('tokens.list', {}))
void load()

function factsOf({ role, clusters: names, sites: granted = [], expiresAtMs }: TokenInfo): string {
  const when = new Date(expiresAtMs ?? 0).toLocaleString(locale.value, { dateStyle: 'medium', timeStyle: 'short' })
  return [
    labelIn(ACCESS_ROLE_LABELS, role),
    names?.join(', ') ?? tr`All clusters`,
    ...(granted.length > 0 ? [tr`Sites: ${granted.join(', ')}`] : []),
    expiresAtMs === null ? tr`Until revoked` : expiresAtMs > Date.now() ? tr`Expires ${when}` : tr`Expired ${when}`,
  ].join(' · ')
}

const name = ref('')
const role = ref<TokenRole>('viewer')
const scope = ref('')
const grants = ref('')
const days = ref<(typeof VALIDITIES)[number]>('90')
const wasSubmitted = ref(false)
const namesIn = (text: string): string[] => text.split(/[,，]/).flatMap((each) => each.trim() || [])
const scopeNames = computed(() => namesIn(scope.value))
const siteNames = computed(() => namesIn(grants.value))
const nameError = computed(() =>
  USER_NAME.test(name.value.trim())
    ? null
    : tr`Use up to 64 letters, digits, dots, hyphens or underscores, or an e-mail address.`,
)
const scopeError = computed(() => {
  const unknown = scopeNames.value.find(
    (each) => !clusters.list?.some((cluster) => isSameName(fullNameOf(cluster), each)),
  )
  return unknown === undefined ? null : tr`No cluster is named ${unknown}.`
})
const sitesError = computed(() => {
  const unknown = siteNames.value.find((each) => !sites.list.some((site) => isGranted([each], site.name)))
  return unknown === undefined ? null : tr`No site is named ${unknown}.`
})
const creation = useRequest((_signal, wanted: NewToken) => client.call('tokens.create', wanted))
const created = creation.value
async function create() {
  wasSubmitted.value = true
  if (nameError.value !== null || scopeError.value !== null || sitesError.value !== null) return null
  const result = await creation.run({
    name: name.value.trim(),
    role: role.value,
    clusters: scopeNames.value.length > 0 ? scopeNames.value : null,
    ...(siteNames.value.length > 0 && { sites: siteNames.value }),
    expiresAtMs: days.value === '0' ? null : Date.now() + Number(days.value) * DAY_MS,
  })
  if (!result?.ok) return result
  name.value = ''
  wasSubmitted.value = false
  await load()
  return result
}

const list = useTemplateRef<HTMLElement>('list')
const revoked = shallowRef<TokenInfo | null>(null)
const revocation = useRequest((_signal, id: string) => client.call('tokens.revoke', { name: id }))
async function revoke(id: string): Promise<void> {
  if (!(await revocation.run(id))?.ok) return
  if (created.value?.id === id) created.value = null
  revoked.value = null
  await load()
  // The button that had the focus is gone.
  list.value?.focus()
}
</script>

<template>
  <Panel :heading="tr`Access tokens`" :note="tr`People and programs use tokens to sign in to a server`">
    <template #tools
      ><AddButton v-slot="{ close }" :text="tr`Add token`">
        <FormDialog :title="tr`Add token`" :action="tr`Create token`" :send="create" @close="close">
          <Field :label="tr`Name`" :error="wasSubmitted ? nameError : null"><TextInput v-model="name" /></Field>
          <Field :label="tr`Role`"
            ><Select
              v-model="role"
              :options="TOKEN_ROLES.map((value) => ({ value, text: labelIn(ACCESS_ROLE_LABELS, value) }))"
          /></Field>
          <Field
            :label="tr`Clusters`"
            :hint="tr`Names, separated by commas. Leave empty for all clusters.`"
            :error="wasSubmitted ? scopeError : null"
            ><TextInput v-model="scope"
          /></Field>
          <Field
            v-if="sites.list.length > 0"
            :label="tr`Sites`"
            :hint="
              tr`Names, separated by commas, or * for all. Leave empty for none. If the token is limited to specific clusters, list the sites’ clusters as SITE/NAME.`
            "
            :error="wasSubmitted ? sitesError : null"
            ><TextInput v-model="grants"
          /></Field>
          <Field :label="tr`Valid for`">
            <Select
              v-model="days"
              :options="
                VALIDITIES.map((value) => ({
                  value,
                  text: value === '0' ? tr`Until revoked` : Number(value) === 1 ? tr`${value} day` : tr`${value} days`,
                }))
              "
            />
          </Field>
        </FormDialog> </AddButton
    ></template>
    <div ref="list" class="tokens" tabindex="-1">
      <FailureNotice v-if="listFailure" :words="formatFailure(listFailure)" />
      <LoadingState v-else-if="all === null" />
      <p v-else-if="all.length === 0" class="faint">{{ tr`There are no tokens.` }}</p>
      <ul v-else>
        <li v-for="token of all" :key="token.id">
          <div>
            <b>{{ token.name }}</b> <code class="faint">{{ token.id }}</code> <DisabledBadge
              v-if="token.enabled === false"
            />
            <small>{{ factsOf(token) }}</small>
          </div>
          <ResourceActions v-if="!token.isDeclared" kind="token" :entry="token" @changed="load()" />
          <DeclaredBadge v-if="token.isDeclared" />
          <Button v-else size="s" :aria-label="`${tr`Revoke`}: ${token.name}`" @press="revoked = token"
            >{{ tr`Revoke` }}…</Button
          >
        </li>
      </ul>
      <Notice v-if="created" :title="tr`Token for ${created.name}`" dismissible @dismiss="created = null">
        {{ tr`Copy the token now. It is shown only once.` }}
        <template #detail><code>{{ created.token }}</code></template>
        <template #actions><CopyButton :text="created.token" :label="tr`Copy token`" /></template>
      </Notice>
    </div>
    <ConfirmDialog
      v-if="revoked"
      :open="true"
      :title="tr`Revoke the token for ${revoked.name}?`"
      :description="tr`Sessions that use this token will end immediately.`"
      :confirm="tr`Revoke`"
      :busy="revocation.busy.value"
      :error="revocation.failure.value && failureTextWithDetail(formatFailure(revocation.failure.value))"
      @update:open="revoked = null"
      @confirm="revoke(revoked.id)"
    />
  </Panel>
</template>

<style scoped>
.tokens {
  display: grid;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
li {
  display: flex;
  align-items: center;
  gap: var(--space-2);
  padding: var(--space-2) 0;
  border-bottom: 1px solid var(--line);
}
li > div {
  flex: 1;
}
small {
  display: block;
}
</style>

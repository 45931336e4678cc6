<script setup lang="ts">
/** One setup: the cluster's checklist, and below it whatever is asked next. Leaving keeps what is in place. */
import { computed, reactive, ref, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { SETUP_OPTIONS, type ChecklistItem, type SetupRequest } from '#contract/setup'
import { listed, textOf } from '#core/base'
import FailureAdvice from '../../components/engines/FailureAdvice.vue'
import ProxyOffers from '../../components/entries/ProxyOffers.vue'
import HostAccessButton from '../../components/hosts/HostAccessButton.vue'
import SetupChecklist from '../../components/setup/SetupChecklist.vue'
import { useEngines } from '../../composables'
import { Button, Checkbox, Field, LoadingState, Notice, Panel, Segmented, TextInput } from '../../ui'
import { labelIn, tr, translate } from '../../ui/i18n'
import { SETUP_LOGIN_LABELS, SETUP_TICK_LABELS } from './labels'
import SetupEntry from './SetupEntry.vue'
import SetupFindings from './SetupFindings.vue'
import SetupGrants from './SetupGrants.vue'
import { useFirstIncident } from './useFirstIncident'
import { useSetup } from './useSetup'

const props = defineProps<{ request: SetupRequest; ticked?: string | undefined }>()
const emit = defineEmits<{ back: [] }>()
const router = useRouter()
const engines = useEngines()
const firstIncident = useFirstIncident()
const flow = useSetup(props.request, props.ticked)
const { setup, plan, wishes, admin, adminLogin, hostNames, entry, entries, isEntryValid, busy, failure, isPlanned } =
  flow
const stage = computed(() => setup.value?.stage)
const isRead = computed(() => stage.value === 'review' || stage.value === 'done')
const cluster = computed(() => setup.value?.clusters[0])
const engine = computed(() => engines.value.find(({ id }) => id === setup.value?.engine))

type LoginSource = 'containers' | 'create' | 'existing'
const loginSources = computed((): LoginSource[] => {
  if (setup.value?.hasContainerPassword) return ['containers', 'existing']
  return plan.value?.script === '' ? ['existing'] : ['create', 'existing']
})
const pickedSource = ref<LoginSource | null>(props.request.target.auth ? 'existing' : null)
const loginSource = computed({
  get: () => pickedSource.value ?? loginSources.value[0] ?? 'existing',
  set: (source) => (pickedSource.value = source),
})
const login = reactive({ user: props.request.target.auth?.user ?? '', password: '' })
const usesExisting = computed(() => stage.value === 'login' && loginSource.value === 'existing')

const TICKS = ['operations', 'canary', ...SETUP_OPTIONS] as const
const isTick = (id: ChecklistItem['id']): id is (typeof TICKS)[number] => TICKS.some((each) => each === id)

const turnsOn = (wish: 'operations' | 'canary'): boolean =>
  wishes[wish] && Boolean(setup.value?.checklist.some(({ id, state }) => id === wish && state === 'off'))

/** True while there is something to approve. */
const hasWork = computed(
  () =>
    Boolean(plan.value?.steps.length) ||
    Boolean(setup.value?.findings.length) ||
    entries.value.length > 0 ||
    turnsOn('operations') ||
    turnsOn('canary'),
)

/** The primary button. */
const next = computed(() => {
  const current = cluster.value
  if (usesExisting.value) {
    const user = login.user.trim() || engine.value?.defaultUser
    return { text: tr`Log in`, run: user ? () => flow.logIn({ ...login, user }) : null }
  }
  if (setup.value?.hasContainerPassword) return { text: tr`Log in`, run: flow.logInFromContainers }
  if (stage.value === 'login')
    return { text: adminLogin.value ? tr`Run the plan and log in` : tr`I have run the script`, run: () => flow.logIn() }
  if (stage.value === 'hosts') return { text: tr`Inspect these hosts`, run: flow.readHosts }
  if (current === undefined) return null
  return hasWork.value
    ? {
        text:
          adminLogin.value || plan.value?.containerAdministrator
            ? tr`Approve and run the plan`
            : tr`Approve and finish`,
        run: isEntryValid.value ? flow.apply : null,
      }
    : { text: tr`Open ${current.name}`, run: () => firstIncident.open(current) }
})

function submit(): void {
  if (!busy.value && isPlanned.value) void next.value?.run?.()
}

// The outcome of a step is at the top of the page, and its button at the bottom.
const heading = useTemplateRef<HTMLElement>('heading')
watch([setup, failure], () => heading.value?.focus(), { flush: 'post' })
</script>

<template>
  <form class="q-page narrow setup" novalidate @submit.prevent="submit">
    <h1 ref="heading" tabindex="-1">{{ cluster ? tr`Set up ${cluster.name}` : tr`Attach a cluster` }}</h1>
    <FailureAdvice v-if="failure" role="alert" :failure="failure" />
    <LoadingState v-else-if="!setup" :text="tr`Looking for the members and their store…`" />
    <template v-if="setup">
      <SetupChecklist v-if="setup.checklist.length > 0" :items="setup.checklist">
        <template #action="{ item }">
          <Checkbox
            v-if="isTick(item.id) && item.state !== 'done'"
            v-model="wishes[item.id]"
            class="wish"
            :disabled="busy"
            :label="labelIn(SETUP_TICK_LABELS, item.id)"
          />
          <HostAccessButton
            v-else-if="item.id === 'logs' && item.state !== 'done' && isRead && setup.findings.length === 0 && cluster"
            :cluster-id="cluster.id"
            size="s"
            @saved="flow.readHosts"
          />
        </template>
      </SetupChecklist>
      <section v-if="setup.problems.length > 0" class="q-stack tight" :aria-label="tr`What remains`">
        <Notice
          v-for="(problem, at) of setup.problems"
          :key="at"
          severity="warning"
          :title="translate(textOf(problem, 'message'))"
          >{{ translate(textOf(problem, 'hint')) }}</Notice
        >
      </section>
      <Notice v-for="(note, at) of setup.notes" :key="at">{{ translate(note) }}</Notice>
      <Notice v-if="setup.entries.length > 0">{{ tr`Entry points: ${translate(listed(setup.entries))}` }}</Notice>
      <ProxyOffers v-if="cluster" :key="setup.entries.length" :cluster-id="cluster.id" />

      <Panel v-if="stage === 'choose'" :heading="tr`Which cluster?`">
        <div class="q-row">
          <Button v-for="{ id, label } of setup.choices" :key="id" :disabled="busy" @press="flow.choose(id)">{{
            label
          }}</Button>
        </div>
      </Panel>
      <Panel v-else-if="stage === 'login'" :heading="tr`The cluster needs a monitoring login`" :note="engine?.name">
        <div class="q-stack">
          <div v-if="loginSources.length > 1" class="q-row">
            <Segmented
              v-model="loginSource"
              :label="tr`The cluster needs a monitoring login`"
              :options="loginSources.map((value) => ({ value, text: labelIn(SETUP_LOGIN_LABELS, value) }))"
            />
          </div>
          <p v-if="loginSource === 'containers'" class="q-muted">
            {{ tr`Quorate reads the passwords configured in the containers, and sends them only to those containers.` }}
          </p>
          <div v-if="usesExisting" class="q-columns">
            <Field v-if="!engine?.tokenVariable" :label="tr.context('attach')`User`"
              ><TextInput v-model="login.user" :placeholder="engine?.defaultUser" :maxlength="256"
            /></Field>
            <Field :label="engine?.tokenVariable ? tr`Token` : tr`Password`"
              ><TextInput v-model="login.password" type="password" :maxlength="4096"
            /></Field>
          </div>
        </div>
      </Panel>
      <Panel v-else-if="stage === 'hosts'" :heading="tr`Inspect these hosts?`" :note="tr`Approval 1 of 2`">
        <div class="q-stack">
          <p class="q-muted">
            {{
              tr`Quorate looks for the members’ units, logs and commands, and changes nothing. It shows new host keys before it logs in. Clear a name to skip that host.`
            }}
          </p>
          <div v-for="{ host, members, presumed } of setup.hosts" :key="host" class="host">
            <TextInput
              :model-value="hostNames.get(host) ?? host"
              mono
              :label="tr`SSH name of ${host}`"
              :maxlength="1024"
              @update:model-value="hostNames.set(host, $event)"
            />
            <span>{{
              translate(
                listed([
                  ...members,
                  ...presumed.map((endpoint) => tr`Possibly ${endpoint} (Quorate will try the monitoring login there)`),
                ]),
              )
            }}</span>
          </div>
        </div>
      </Panel>
      <SetupFindings v-else-if="setup.findings.length > 0" :findings="setup.findings" />
      <SetupEntry
        v-if="isRead && setup.suggestedEntries"
        v-model="entry"
        :suggestions="setup.suggestedEntries"
        :is-valid="isEntryValid"
      />
      <Panel v-if="isRead && plan?.rootEnables" :heading="tr`Rights that amount to root`">
        <div class="q-stack tight">
          <Checkbox v-model="wishes.root" :disabled="busy" :label="tr`Grant what amounts to root`" />
          <p class="q-muted">
            {{
              tr`Needed for ${translate(plan.rootEnables)}. Whoever obtains Quorate’s login for changes, or its SSH access, can then take over the database. Without these rights, a plan that needs one prints its statement.`
            }}
          </p>
        </div>
      </Panel>
      <SetupGrants
        v-if="plan?.script && stage !== 'hosts' && !usesExisting"
        v-model:user="admin.user"
        v-model:password="admin.password"
        v-model:prefix="wishes.prefix"
        v-model:resets-logins="wishes.resetLogins"
        :plan="plan"
      />
    </template>
    <div class="q-row end">
      <p v-if="setup && turnsOn('operations')" class="q-grow q-muted">
        {{ tr`Operations will be allowed on ${translate(listed(setup.operated))}.` }}
      </p>
      <Button v-if="!cluster" variant="quiet" @press="emit('back')">{{ tr.context('setup')`Back` }}</Button>
      <Button
        v-else-if="!isRead || hasWork"
        variant="quiet"
        @press="router.push({ name: 'cluster-settings', params: { clusterId: cluster.id } })"
        >{{ tr`Finish later` }}</Button
      >
      <Button
        v-if="isRead && (setup?.problems.length || plan?.hosts.length)"
        :disabled="busy"
        @press="flow.readHosts"
        >{{ tr`Check again` }}</Button
      >
      <Button v-if="next" variant="primary" type="submit" :busy="busy" :disabled="!next.run || !isPlanned">{{
        next.text
      }}</Button>
    </div>
  </form>
</template>

<style scoped>
.setup {
  margin: 0 auto;
  padding: var(--space-4);
}
h1 {
  outline: none;
}
.wish {
  min-width: 11em;
}
.host {
  display: grid;
  grid-template-columns: minmax(0, 220px) minmax(0, 1fr);
  align-items: center;
  gap: var(--space-3);
  overflow-wrap: anywhere;
}
</style>

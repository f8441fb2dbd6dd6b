// The part of a grain's page that shows its workflow: the status, the actions and the time line.
import { h } from "../dom.js";
import * as format from "../format.js";
import { act } from "../dialogs.js";
import { ago, badge, card, table } from "../parts.js";

const tones = { New: "plain", Running: "accent", Stuck: "bad", Done: "good", Failed: "bad", Cancelled: "warning" };
const isLive = ({ status }) => status === "Running" || status === "Stuck";
const duration = (milliseconds) => (milliseconds < 120e3 ? format.seconds(Math.max(milliseconds, 1) / 1e3) : format.span(milliseconds));

export function workflowFacts(cluster, workflow) {
  return [
    ["Workflow", [badge(tones[workflow.status], workflow.status),
      isLive(workflow) && workflow.is_cancelled && [" ", badge("warning", "cancelling")]]],
    workflow.started_at_ms > 0 && ["Started", ago(cluster, workflow.started_at_ms)],
    workflow.ended_at_ms > 0 && ["Ended", ago(cluster, workflow.ended_at_ms)],
  ].filter(Boolean);
}

export function workflowButtons(parameters, { grain, workflow }) {
  const button = (action, label, text, success) => h("button", {
    key: action,
    onclick: () => act("workflow", [...parameters, ["action", action]],
      { title: `${label}: ${grain.name}?`, text, verb: label, isDangerous: action !== "retry" }, `${grain.name} ${success}.`),
  }, label);
  const step = workflow.steps.at(-1);
  return isLive(workflow) && [
    step.due_at_ms !== undefined && (workflow.status === "Stuck" || step.kind === "run") && button("retry", "Retry now",
      "The workflow skips its backoff. A deferred step that has failed runs again, even if it has only one attempt.", "tries again"),
    !workflow.is_cancelled && button("cancel", "Cancel workflow",
      "A running attempt or call finishes first. The workflow then runs its compensation.", "is being cancelled"),
    button("terminate", "Terminate", "The workflow fails at once, and nothing that it has done is compensated.", "has ended"),
  ];
}

// Returns the tone and the text for the state of a step.
function progress(workflow, step, now) {
  if (step.duration_ms !== undefined) return step.error ? ["bad", step.error] : ["good", "done"];
  const due = (verb) => (step.due_at_ms === undefined ? "" : `, ${verb} in ${format.span(step.due_at_ms - now)}`);
  const needsOperator = step.is_deferred && step.max_attempts === 1 && step.error && step.due_at_ms;
  if (needsOperator) return ["bad", "stuck until you retry"];
  if (workflow.status === "Stuck") return ["bad", `stuck${due("next try")}`];
  if (step.kind === "run") return step.error && step.due_at_ms ? ["warning", step.error + due("next try")] : ["accent", "running"];
  return ["accent", step.kind === "sleep" ? `sleeping${due("ends")}` : `waiting${due("times out")}`];
}

export function timeLine(cluster, workflow) {
  const now = cluster.response.now_ms;
  const steps = workflow.steps.map((step, index) => ({
    ...step, number: workflow.step_count - workflow.steps.length + index + 1,
    length: step.duration_ms ?? Math.max(now - step.entered_at_ms, 0), state: progress(workflow, step, now),
  }));
  const start = steps[0]?.entered_at_ms;
  const total = Math.max(1, ...steps.map((step) => step.entered_at_ms + step.length - start));
  const share = (milliseconds) => `${milliseconds / total * 100}%`;
  const bar = (step) => h("div", { class: `period ${step.state[0]}`, title: new Date(step.entered_at_ms).toLocaleString() },
    h("i", { style: { left: share(step.entered_at_ms - start), width: share(step.length) } }));
  const hint = workflow.step_count > steps.length && `The last ${steps.length} of ${format.count(workflow.step_count)} steps.`;
  return card("Steps", hint, table(steps, (step) => step.number, [
    { title: "Step", cell: (step) => [h("span", { class: "name", title: step.id }, step.name), h("small", null, step.kind, step.is_deferred && ", deferred")] },
    { title: "State", cell: (step) => badge(...step.state) },
    { title: "Attempts", class: "number minor", cell: (step) => (step.kind !== "run" ? "–" : [step.attempts, step.max_attempts >= step.attempts && ` of ${step.max_attempts}`]) },
    { title: "Time", class: "number", cell: (step) => duration(step.length) },
    { title: "Time line", class: "wide minor", cell: bar },
  ], "The workflow has entered no step."),
  workflow.deferred?.length > 0 && h("div", { class: "card-foot" },
    h("span", null, "Deferred: ", workflow.deferred.map((name) => [h("code", null, name), " "]))));
}

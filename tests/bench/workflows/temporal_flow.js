// The workflow of flows.jan, for Temporal. Local activities are its cheapest steps. Unlike those of
// the other systems, their results are stored together when the workflow task ends.
const { proxyLocalActivities } = require("@temporalio/workflow");

const { increment } = proxyLocalActivities({ startToCloseTimeout: "1 minute" });

exports.flow = async (total) => {
  for (let step = 0; step < 5; ++step) total = await increment(total);
  return total;
};

// SPDX-License-Identifier: MIT
/*
 * The names of all operations, for generated clients, and the status codes that each may answer.
 * The names are a promise: a client that was generated once is compiled again with a newer document.
 */
#include "coordinator/api/openapi.h"

#include <string.h>

#define API "/api/v1"

/* In the order of the document. */
static const struct {
	const char *name, *doc;
} tags[] = {
	{"monitors", "What is checked, and what was found."},
	{"alerts", "What is wrong, and what people do about it."},
	{"maintenances", "Planned work: checks go on, and no alert opens."},
	{"regions", "Where probes are."},
	{"probes", "The programs that check."},
	{"secrets", "Values for the credentials of monitors."},
	{"keys", "Who may use the API."},
	{"organizations", "Customers, or departments, whose monitors are apart."},
	{"statuspages", "What customers see of their services."},
	{"channels", "Where messages go."},
	{"deadletters", "Messages that no channel could deliver."},
	{"jobs", "Cron jobs, backups and the like report that they have run."},
	{"coordinator", "The coordinator itself."},
	{"sessions", "Browsers log in."},
	{"pages", "The dashboard, for browsers."},
};

// clang-format off
const struct operation openapi_operations[] = {
	{"monitors", "GET", API "/monitors", "listMonitors", NULL},
	{"monitors", "POST", API "/monitors", "createMonitor", "409 422 503"},
	{"monitors", "GET", API "/monitors/{monitor}", "getMonitor", "409"},
	{"monitors", "PUT", API "/monitors/{monitor}", "replaceMonitor", "409 412 422 503"},
	{"monitors", "DELETE", API "/monitors/{monitor}", "deleteMonitor", "409 412 503"},
	{"monitors", "GET", API "/monitors/{monitor}/explain", "explainMonitor", "409"},
	{"monitors", "POST", API "/monitors/{monitor}/check", "checkMonitor", "409 422 503"},
	{"monitors", "POST", API "/monitors/{monitor}/rehearsal", "rehearseMonitor", "409 422 503"},
	{"monitors", "POST", API "/monitors/{monitor}/pause", "pauseMonitor", "409 422 503"},
	{"monitors", "POST", API "/monitors/{monitor}/resume", "resumeMonitor", "409 503"},
	{"monitors", "GET", API "/monitors/{monitor}/heartbeat", "getHeartbeat", "409"},
	{"monitors", "POST", API "/monitors/{monitor}/heartbeat/address", "renewHeartbeatAddress", "409 503"},
	{"monitors", "GET", API "/monitors/{monitor}/results", "listResults", "409 503"},
	{"monitors", "GET", API "/monitors/{monitor}/ledger", "listStates", "409 503"},
	{"monitors", "GET", API "/monitors/{monitor}/history", "getHistory", "409 503"},
	{"monitors", "GET", API "/reports/availability", "reportAvailability", "503"},
	{"monitors", "POST", API "/trial", "tryMonitor", "422 503"},
	{"monitors", "POST", API "/apply", "applyMonitors", "409 422 503"},

	{"alerts", "GET", API "/alerts", "listAlerts", "503"},
	{"alerts", "GET", API "/alerts/stream", "streamAlerts", "503"},
	{"alerts", "GET", API "/stream", "streamEvents", "503"},
	{"alerts", "GET", API "/alerts/{alert}", "getAlert", "503"},
	{"alerts", "GET", API "/alerts/{alert}/explain", "explainAlert", "503"},
	{"alerts", "GET", API "/alerts/{alert}/deliveries", "listDeliveries", "503"},
	{"alerts", "POST", API "/alerts/{alert}/preview", "previewTemplates", NULL},
	{"alerts", "POST", API "/alerts/{alert}/ack", "acknowledgeAlert", "409 422 503"},
	{"alerts", "POST", API "/alerts/{alert}/comment", "commentAlert", "409 422 503"},
	{"alerts", "POST", API "/alerts/{alert}/close", "closeAlert", "409 422 503"},
	{"alerts", "POST", API "/alerts/{alert}/reopen", "reopenAlert", "409 422 503"},

	{"monitors", "GET", API "/exclusions", "listExclusions", NULL},
	{"monitors", "POST", API "/exclusions", "createExclusion", "422 503"},
	{"monitors", "DELETE", API "/exclusions/{exclusion}", "deleteExclusion", "503"},
	{"monitors", "GET", API "/objectives", "listObjectives", NULL},
	{"monitors", "POST", API "/objectives", "createObjective", "422 503"},
	{"monitors", "GET", API "/objectives/{objective}", "getObjective", NULL},
	{"monitors", "PUT", API "/objectives/{objective}", "setObjective", "422 503"},
	{"monitors", "DELETE", API "/objectives/{objective}", "deleteObjective", "503"},
	{"maintenances", "GET", API "/maintenances", "listMaintenances", NULL},
	{"maintenances", "POST", API "/maintenances", "createMaintenance", "422 503"},
	{"maintenances", "GET", API "/maintenances/{maintenance}", "getMaintenance", NULL},
	{"maintenances", "POST", API "/maintenances/{maintenance}/end", "endMaintenance", "409 503"},
	{"maintenances", "DELETE", API "/maintenances/{maintenance}", "deleteMaintenance", "503"},

	{"regions", "GET", API "/regions", "listRegions", NULL},
	{"regions", "POST", API "/regions", "createRegion", "422 503"},
	{"regions", "GET", API "/regions/{region}", "getRegion", NULL},
	{"regions", "DELETE", API "/regions/{region}", "deleteRegion", "422 503"},

	{"probes", "GET", API "/probes", "listProbes", NULL},
	{"probes", "POST", API "/probes", "createProbe", "422 503"},
	{"probes", "GET", API "/probes/{probe}", "getProbe", NULL},
	{"probes", "POST", API "/probes/{probe}/token", "renewProbeToken", "422 503"},
	{"probes", "POST", API "/probes/{probe}/revoke", "revokeProbe", "422 503"},
	{"probes", "POST", API "/probes/{probe}/drain", "drainProbe", "422 503"},
	{"probes", "POST", API "/probes/{probe}/undrain", "undrainProbe", "422 503"},
	{"probes", "DELETE", API "/probes/{probe}", "deleteProbe", "422 503"},
	{"probes", "POST", API "/join", "joinProbe", "403 409 410 422 429 503"},

	{"secrets", "GET", API "/secrets", "listSecrets", NULL},
	{"secrets", "GET", API "/secrets/{secret}", "getSecret", NULL},
	{"secrets", "PUT", API "/secrets/{secret}", "setSecret", "201 422 503"},
	{"secrets", "DELETE", API "/secrets/{secret}", "deleteSecret", "422 503"},

	{"keys", "GET", API "/keys", "listKeys", NULL},
	{"keys", "POST", API "/keys", "createKey", "422 503"},
	{"keys", "DELETE", API "/keys/{key}", "deleteKey", "409 422 503"},

	{"organizations", "GET", API "/organizations", "listOrganizations", NULL},
	{"organizations", "POST", API "/organizations", "createOrganization", "422 503"},
	{"organizations", "GET", API "/organizations/{organization}", "getOrganization", NULL},
	{"organizations", "PUT", API "/organizations/{organization}", "setOrganization", "422 503"},
	{"organizations", "DELETE", API "/organizations/{organization}", "deleteOrganization", "422 503"},

	{"statuspages", "GET", API "/status-pages", "listStatusPages", NULL},
	{"statuspages", "POST", API "/status-pages", "createStatusPage", "422 503"},
	{"statuspages", "GET", API "/status-pages/{page}", "getStatusPage", NULL},
	{"statuspages", "PUT", API "/status-pages/{page}", "setStatusPage", "422 503"},
	{"statuspages", "DELETE", API "/status-pages/{page}", "deleteStatusPage", "422 503"},
	{"statuspages", "POST", API "/status-pages/{page}/address", "moveStatusPage", "422 503"},
	{"statuspages", "GET", API "/status-pages/{page}/files", "getStatusFiles", NULL},
	{"statuspages", "POST", API "/status-pages/{page}/notices", "writeNotice", "422 503"},
	{"statuspages", "DELETE", API "/status-pages/{page}/notices/{notice}", "deleteNotice", "503"},
	{"statuspages", "GET", "/s/{address}", "findStatusPage", "301"},
	{"statuspages", "GET", "/s/{address}/", "showStatusPage", "304"},
	{"statuspages", "GET", "/s/{address}/{file}", "getStatusFile", "304"},

	{"channels", "GET", API "/receivers", "listReceivers", NULL},
	{"channels", "GET", API "/receivers/{organization}", "getReceivers", NULL},
	{"channels", "PUT", API "/receivers/{organization}", "setReceivers", "422 503"},
	{"channels", "GET", API "/monitors/{monitor}/receivers", "explainReceivers", "409"},
	{"channels", "POST", API "/monitors/{monitor}/receivers", "tryReceivers", "409 422"},
	{"channels", "GET", API "/rotas", "listRotas", NULL},
	{"channels", "GET", API "/rotas/{rota}", "getRota", NULL},
	{"channels", "POST", API "/rotas/{rota}/exceptions", "takeOverRota", "422 503"},
	{"channels", "DELETE", API "/rotas/{rota}/exceptions/{exception}", "cancelTakeOver", "422 503"},
	{"channels", "POST", API "/rotas/{rota}/feed", "createRotaFeed", "503"},
	{"channels", "GET", "/calendar/{calendar}", "getCalendar", NULL},
	{"channels", "POST", API "/channels/{channel}/test", "testChannel", NULL},
	{"channels", "POST", API "/calls/{call}", "answerCall", NULL},

	{"deadletters", "GET", API "/deadletters", "listDeadLetters", "503"},
	{"deadletters", "POST", API "/deadletters/send", "sendDeadLetters", "404 409 503"},
	{"deadletters", "DELETE", API "/deadletters", "deleteDeadLetters", "404 409 503"},

	{"jobs", "GET", "/beat/{beat}", "reportSuccess", "429"},
	{"jobs", "POST", "/beat/{beat}", "reportSuccessWithOutput", "429"},
	{"jobs", "GET", "/beat/{beat}/{event}", "reportEvent", "429"},
	{"jobs", "POST", "/beat/{beat}/{event}", "reportEventWithOutput", "429"},

	{"coordinator", "GET", API "/status", "getStatus", NULL},
	{"monitors", "GET", API "/overview", "getOverview", NULL},
	{"coordinator", "GET", API "/people/{person}", "getPerson", "503"},
	{"coordinator", "DELETE", API "/people/{person}", "forgetPerson", "409 503"},
	{"coordinator", "GET", API "/audit", "listChanges", "503"},
	{"coordinator", "GET", API "/coordinators", "listCoordinators", NULL},
	{"coordinator", "POST", API "/coordinators/drain", "drainCoordinator", "409 503"},
	{"coordinator", "GET", API "/door", "getDoor", "404"},
	{"coordinator", "POST", API "/door/rotate", "rotateDoor", "404 409 503"},
	{"coordinator", "GET", API "/openapi.json", "getDescription", NULL},
	{"coordinator", "GET", "/metrics", "getMetrics", "500"},
	{"coordinator", "GET", "/healthz", "getHealth", NULL},
	{"coordinator", "GET", "/readyz", "getReadiness", "503"},

	{"sessions", "POST", API "/session", "logIn", "403 422"},
	{"sessions", "GET", API "/session", "getSession", NULL},
	{"sessions", "DELETE", API "/session", "logOut", NULL},
	{"sessions", "POST", API "/session/link", "createLink", "409"},

	{"pages", "GET", "/", "showOverview", "404"},
	{"pages", "GET", "/monitors/{monitor}", "showMonitor", NULL},
	{"pages", "GET", "/probes", "showProbes", "404"},
	{"pages", "GET", "/new", "showRegistration", "404"},
	{"pages", "GET", "/reports", "showReports", "404"},
	{"pages", "GET", "/settings", "showSettings", "404"},
	{"pages", "GET", "/assets/{file}", "getFile", NULL},
	{"pages", "GET", "/alerts", "showAlerts", NULL},
	{"pages", "GET", "/alerts/{alert}", "showAlert", NULL},
	{"pages", "GET", "/ack/{link}", "showAcknowledgement", "503"},
	{"pages", "POST", "/ack/{link}", "acknowledgeByLink", "503"},
	{"pages", "POST", "/ack/{link}/{case}", "acknowledgeOneByLink", "503"},
};
// clang-format on
const size_t openapi_operations_n = ARRAY_LEN(openapi_operations);

const struct operation *openapi_operation(const struct route *route)
{
	const struct operation *o = openapi_operations;

	for (; o < openapi_operations + openapi_operations_n; o++)
		if (strcmp(o->pattern, route->pattern) == 0 &&
			strcmp(o->method, route->method) == 0)
			return o;
	return NULL;
}

json_t *openapi_tags(void)
{
	json_t *out = json_array();

	for (size_t i = 0; i < ARRAY_LEN(tags); i++)
		json_array_append_new(out,
			json_pack("{s:s, s:s}", "name", tags[i].name, "description", tags[i].doc));
	return out;
}

assay_module(results COLD report assessment+files+measure+spec+stored
             DEPS checkers Boost::headers nlohmann_json::nlohmann_json)
assay_embed(results results/report/history_browser.h report_scripts report/history_browser.js)

assay_module(results_index COLD index DEPS results)
assay_embed(results_index results/index/page.h index_scripts index/page.js)
